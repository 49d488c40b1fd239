package io.quorumfence.sim.mutant;

import java.util.List;

/** What makes a start under a direct permit safe, and quick (rule 23). */
final class DirectPermitMutants {
    private static final String RECOVERY = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String COORDINATOR = "coordinator/src/main/java/io/quorumfence/coordinator/";

    private DirectPermitMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("direct-admits-twice", "23")
                        .core(
                                "LocalPermit.java",
                                "stage == Stage.PREPARED ? Stage.ORDERED",
                                "stage != Stage.PENDING ? Stage.ORDERED")
                        .shownBy("direct-second-start"),
                Mutant.of("direct-order-stays", "23")
                        .core("Redemptions.java", "permits.of(asked.permit()).withdrawOrder();", "")
                        .shownBy("direct-given-back"),
                Mutant.of("direct-beside-an-old-beat", "23")
                        .core("HookStarts.java", " && !beats.mayName(vm)", "")
                        .shownBy("direct-old-beat"),
                Mutant.of("direct-on-sight", "23")
                        .core(
                                "Redemptions.java",
                                "permits.isAt(wait.permit(), LocalPermit.Stage.PREPARED)",
                                "agent.record().flatMap(it -> it.permit(wait.permit()))"
                                        + ".filter(permits::isUntold).isPresent()")
                        .shownBy("direct-successor"),
                edit(
                                "direct-is-idle",
                                RECOVERY,
                                "VmStarter.java",
                                "if (scan.cell().unstarted().contains(permit))",
                                "if (permit < 0)")
                        .shownBy("direct-without-an-order"),
                edit("direct-checks-late", RECOVERY, "VmStarter.java", "early.size() < EARLY_MAX", "early.size() < 0")
                        .shownBy("steps-by-time-at-1s"),
                edit("direct-waits-for-ever", RECOVERY, "VmStarter.java", "> UNORDERED_NS", "< 0")
                        .shownBy("direct-without-an-order"),
                edit(
                                "direct-from-any-agent",
                                COORDINATOR,
                                "LastHost.java",
                                " && !RecoveryCalls.isDirect(request.id())",
                                "")
                        .shownBy("steps-to-the-last-host"));
    }

    private static Mutant edit(String name, String directory, String file, String find, String replace) {
        return new Mutant(name, "23", "", 0, List.of(new Mutant.Edit(directory, file, find, replace)), "", List.of());
    }
}
