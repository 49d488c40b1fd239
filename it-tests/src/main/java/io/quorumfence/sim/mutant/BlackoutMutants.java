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
                        .shared("Catalog.java", "mayHaveRerunOlder(vm, lastRun(vm)))", "Optional.empty())")
                        .shownBy("restart-without-edit"));
    }

    private static Mutant rerun(String name, String always, String script) {
        Mutant.Edit edit = new Mutant.Edit(RECOVERY, "HostCatalog.java", "isRerun ? true", always + " ? true");
        return new Mutant(name, "recovery", script, 0, List.of(edit), "", List.of());
    }
}
