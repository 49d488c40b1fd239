package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a rolling reboot from costing a VM. */
final class RebootMutants {

    private static final String CORE = "coordinator/src/main/java/io/quorumfence/coordinator/reboot/core/";

    private RebootMutants() {}

    static List<Mutant> all() {
        return List.of(
                of("reboot-stops-vms-unasked", "!round.mayStop(vm.vm(), vm.name())", "false", "reboot-pinned-vm"),
                of(
                        "reboot-in-a-degraded-cell",
                        "new ArrayList<>(cell.healthTroubles(round))",
                        "new ArrayList<>()",
                        "reboot-without-storage"),
                of("reboot-of-two-hosts", "cell.isDrainedForReboot(other)", "false", "reboot-twice-at-once"),
                of("reboot-keeps-a-needed-host", "!failure.isEmpty()", "false", "reboot-needs-the-host"),
                of(
                        "reboot-after-a-failed-command",
                        "stage == RebootStage.PREPARED ||",
                        "stage != RebootStage.DUE ||",
                        "reboot-command-fails"),
                of("reboot-returns-to-an-ill-host", "!own.isEmpty()", "false", "reboot-comes-back-ill"),
                of(
                        "reboot-ends-any-drain",
                        "cell.isDrained(host) && !cell.isDrainedForReboot(host)",
                        "false",
                        "reboot-drained-host"),
                of(
                        "reboot-during-a-resync",
                        "storages.beforeReboot(cell, nowNs)",
                        "Optional.empty()",
                        "reboot-needed-by-storage"),
                of("reboot-trusts-one-look", "TimeUnit.SECONDS.toNanos(6)", "0", "reboot-needs-the-host"));
    }

    private static Mutant of(String name, String find, String replace, String script) {
        Mutant.Edit edit = new Mutant.Edit(CORE, "HostReboot.java", find, replace);
        return new Mutant(name, "REBOOT", script, 0, List.of(edit), "", List.of());
    }
}
