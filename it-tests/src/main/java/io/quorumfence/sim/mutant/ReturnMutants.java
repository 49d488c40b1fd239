package io.quorumfence.sim.mutant;

import java.util.List;

/** What returns VMs to their hosts, and what keeps them from moving when nobody wants that. */
final class ReturnMutants {
    private static final String AGENT = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String MODEL = "shared-model/src/main/java/io/quorumfence/model/recovery/";
    private static final String PLANNER = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";

    private ReturnMutants() {}

    static List<Mutant> all() {
        return List.of(
                of(
                                "handed-over-vm-is-stopped",
                                AGENT,
                                "VmTracker",
                                "next -> catalog.count(entry, current -> next)",
                                "next -> {}")
                        .shownBy("return-loses-destination"),
                of("moved-vm-returns", AGENT, "VmTracker", "catalog.noteArrival(next);", "")
                        .shownBy("return-spares-moved-vm"),
                of(
                                "second-move-forgets-home",
                                MODEL,
                                "VmOrigin",
                                "new ArrayList<>(awayFrom(entry))",
                                "new ArrayList<>()")
                        .shownBy("return-after-chained-drains"),
                of("failure-returns-unasked", PLANNER, "Returns", "moves.returnVms() == ReturnVms.ALWAYS", "true")
                        .shownBy("return-on-command"),
                of("maintenance-returns-unasked", PLANNER, "Returns", "moves.returnVms() != ReturnVms.NEVER", "true")
                        .shownBy("return-is-off"),
                of("return-to-unstable-host", PLANNER, "Returns", "home.cause() == VmOrigin.Cause.FAILURE", "false")
                        .shownBy("return-when-stable"),
                of(
                                "shutdown-migrates-unasked",
                                PLANNER,
                                "Shutdowns",
                                "pass.settings.moves().migrateAtShutdown()",
                                "true")
                        .shownBy("return-is-off"),
                of("shutdown-migrates-at-once", PLANNER, "Shutdowns", ">= TOGETHER_NS", ">= 0")
                        .shownBy("shutdown-of-all-at-once"),
                of("power-down-migrates", PLANNER, "Shutdowns", "isEnabled && !isPowerDown", "isEnabled")
                        .shownBy("shutdown-host-after-host"),
                of("power-down-restarts", PLANNER, "Shutdowns", "pass.poweredDown.add(id);", "")
                        .shownBy("shutdown-host-after-host"),
                of(
                                "shutdown-waits-without-a-lease",
                                AGENT,
                                "HostRecovery",
                                "if (agenda.cell().fencesItself())",
                                "if (false)")
                        .shownBy("graceful-drain"),
                of("shutdown-waits-for-nobody", AGENT, "HostShutdown", "nowNs > polledUntilNs", "false")
                        .shownBy("shutdown-without-coordinator"));
    }

    private static Mutant of(String name, String directory, String type, String find, String replace) {
        return new Mutant(
                name, "I7", "", 0, List.of(new Mutant.Edit(directory, type + ".java", find, replace)), "", List.of());
    }
}
