package io.quorumfence.lab.scenario;

import java.util.Map;
import java.util.TreeMap;

/** The language's words. docs/internals/scenarios.md is their description; a test holds the two together. */
final class Verbs {
    static final Map<String, Verb> ALL = all();

    private Verbs() {}

    /** @param step where an unknown verb is reported */
    static Action read(String name, Yaml step, Yaml value, Cast cast) {
        Verb verb = ALL.get(name);
        if (verb == null) {
            throw step.wrong("unknown step '" + name + "' (known: together, "
                    + String.join(", ", ALL.keySet().stream().sorted().toList()) + ")");
        }
        return verb.read(value, cast);
    }

    private static Map<String, Verb> all() {
        Map<String, Verb> verbs = new TreeMap<>();
        PowerVerbs.addTo(verbs);
        NetworkVerbs.addTo(verbs);
        StorageVerbs.addTo(verbs);
        SnapshotVerbs.addTo(verbs);
        StateVerbs.addTo(verbs);
        ProgramVerbs.addTo(verbs);
        StrainVerbs.addTo(verbs);
        VmVerbs.addTo(verbs);
        SwitchOverVerbs.addTo(verbs);
        MemberVerbs.addTo(verbs);
        WaitVerbs.addTo(verbs);
        SshVerbs.addTo(verbs);
        CallerVerbs.addTo(verbs);
        RecoveryVerbs.addTo(verbs);
        PlacementVerbs.addTo(verbs);
        verbs.put("checkpoint", Checkpoint::read);
        CephVerbs.addTo(verbs);
        verbs.put("random-commands", RandomCommandsVerb::read);
        verbs.put("shell", ShellVerb::read);
        verbs.put("ask", AskVerb::read);
        verbs.put("ask-all", CrowdVerb::read);
        return Map.copyOf(verbs);
    }
}
