package io.quorumfence.sim.mutant;

import java.util.List;

/** What makes the outcome of an operator's command true, and keeps the command from undoing an owner's later act. */
final class IntentMutants {
    private static final String MODEL = "shared-model/src/main/java/io/quorumfence/model/recovery/";
    private static final String INTENT = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/intent/";

    private IntentMutants() {}

    static List<Mutant> ofOutcomes() {
        return List.of(
                of(
                        "start-awaits-absent-agent",
                        INTENT,
                        "RequestedStart",
                        "!pass.facts.host(last).answers()",
                        "false",
                        "start-needs-host"),
                of(
                        "intent-not-taken-over",
                        INTENT,
                        "Intents",
                        "sequence() > before",
                        "false",
                        "intent-outlives-coordinator"),
                of(
                        "intent-kept-by-nobody",
                        INTENT,
                        "Replicas",
                        "!reporting.isEmpty()",
                        "true",
                        "intent-without-agents"),
                of(
                        "blind-coordinator-never-answers",
                        INTENT,
                        "Intents",
                        "pursuedNs != nowNs",
                        "false",
                        "intent-without-agents"));
    }

    static List<Mutant> ofLaterActs() {
        return List.of(
                of(
                        "replaced-start-goes-on",
                        MODEL,
                        "IntentBook",
                        "return isWanted ?",
                        "return true ?",
                        "stop-during-check"),
                of(
                        "stop-ignores-start-under-way",
                        INTENT,
                        "Replicas",
                        ".starting.contains(intent.vm())",
                        ".starting.contains(host)",
                        "stop-during-launch"),
                of("stop-asks-no-host", INTENT, "RequestedStop", "starter.isPresent()", "false", "stop-during-launch"),
                of(
                        "earlier-intent-stays-open",
                        INTENT,
                        "Intents",
                        "latest.filter(request.intent()::equals).isEmpty()",
                        "false",
                        "stop-elsewhere"),
                of(
                        "stop-follows-owners-start",
                        INTENT,
                        "RequestedStop",
                        "if (mayBeRecoverys)",
                        "if (true)",
                        "old-shutdown-later-virsh"),
                of(
                        "start-follows-owners-stop",
                        INTENT,
                        "TrackedIntent",
                        "pass.catalog.lastRun(vm) > intent.target().run()",
                        "false",
                        "old-start-later-virsh"),
                of(
                        "migration-follows-owners-start",
                        INTENT,
                        "Intents",
                        "!origin.from().equals(entry.at())",
                        "false",
                        "lost-migration-later-virsh"));
    }

    private static Mutant of(String name, String directory, String type, String find, String replace, String script) {
        return new Mutant(
                        name,
                        "I7",
                        "",
                        0,
                        List.of(new Mutant.Edit(directory, type + ".java", find, replace)),
                        "",
                        List.of())
                .shownBy(script);
    }
}
