package io.quorumfence.sim.mutant;

import java.util.List;

/** What lets a returning host tell a restart that it has missed from a change. */
final class BlackoutMutants {
    private static final String RECOVERY = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";

    private static final String PLANNER = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";

    private BlackoutMutants() {}

    static List<Mutant> all() {
        return List.of(
                rerun("restart-is-a-change", "false", "restart-is-no-change"),
                new Mutant(
                        "coordinator-keeps-lost-run",
                        "recovery",
                        "restart-known-to-coordinator",
                        0,
                        List.of(new Mutant.Edit(PLANNER, "LostRuns.java", "catalog.revert(older, change);", "")),
                        "",
                        List.of()),
                new Mutant(
                        "coordinator-forgets-confirmed-start",
                        "recovery",
                        "stopped-vm-start-lost",
                        0,
                        List.of(new Mutant.Edit(PLANNER, "LostRuns.java", "stopped.remove(vm);", "")),
                        "",
                        List.of()),
                new Mutant(
                        "start-is-a-change",
                        "recovery",
                        "stopped-vm-start-unheard",
                        0,
                        List.of(new Mutant.Edit(RECOVERY, "HostCatalog.java", "any -> isPlain", "any -> false")),
                        "",
                        List.of()),
                rerun("edit-is-a-rerun", "true", "restart-then-edit"),
                Mutant.of("rerun-hides-unheard-edit", "recovery")
                        .shared("Catalog.java", "mayHaveRerunOlder(vm, reached))", "Optional.empty())")
                        .shownBy("restart-without-edit"),
                stranded(
                        "planner-misses-agents-doubt",
                        "stranded-restart",
                        new Mutant.Edit(PLANNER, "Holds.java", "this::reachedByAgents", "catalog::reached")),
                stranded(
                        "stop-ends-third-hosts-hold",
                        "stranded-run-stopped",
                        new Mutant.Edit(
                                RECOVERY,
                                "HostCatalog.java",
                                "Stream.concat(Stream.of(version.home()), peers.stream())",
                                "Stream.of(version.home())")),
                stranded(
                        "awaited-host-removes-its-definition",
                        "stranded-change-stopped",
                        new Mutant.Edit(
                                RECOVERY,
                                "DefinitionJudge.java",
                                "!catalog.copies().awaitingThisHost(vm).isEmpty()",
                                "false")),
                stranded(
                        "awaited-host-keeps-the-hold",
                        "stranded-restart-stopped",
                        new Mutant.Edit(RECOVERY, "StoppedVms.java", "hasNothing || ", "")));
    }

    private static Mutant stranded(String name, String script, Mutant.Edit edit) {
        return new Mutant(name, "recovery", script, 0, List.of(edit), "", List.of());
    }

    private static Mutant rerun(String name, String always, String script) {
        Mutant.Edit edit = new Mutant.Edit(RECOVERY, "HostCatalog.java", "isRerun ? true", always + " ? true");
        return new Mutant(name, "recovery", script, 0, List.of(edit), "", List.of());
    }
}
