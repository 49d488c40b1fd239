package io.quorumfence.lab.scenario;

import java.util.Map;
import java.util.TreeMap;

/** The language's words. docs/scenarios.md is their description; a test holds the two together. */
final class Verbs {
    static final Map<String, Verb> ALL = all();

    private Verbs() {}

    private static Map<String, Verb> all() {
        Map<String, Verb> verbs = new TreeMap<>();
        PowerVerbs.addTo(verbs);
        NetworkVerbs.addTo(verbs);
        StorageVerbs.addTo(verbs);
        ProgramVerbs.addTo(verbs);
        StrainVerbs.addTo(verbs);
        VmVerbs.addTo(verbs);
        MemberVerbs.addTo(verbs);
        WaitVerbs.addTo(verbs);
        SshVerbs.addTo(verbs);
        CallerVerbs.addTo(verbs);
        RecoveryVerbs.addTo(verbs);
        verbs.put("ask", AskVerb::read);
        verbs.put("ask-all", CrowdVerb::read);
        return Map.copyOf(verbs);
    }
}
