package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimQemus.Condition;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** The qemus of h1 do not answer or only seem not to, and a host's libvirt refuses a VM. */
final class QemuAttacks {
    private static final String STUCK = "blocked qemu-unresponsive";

    private QemuAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("qemus-stop-in-drain", "two of them take both turns", cell -> drain(cell, Condition.STOPPED)),
                attack(
                        "qemus-deadlock-in-drain",
                        "the same, and they look idle",
                        cell -> drain(cell, Condition.DEADLOCKED)),
                attack("qemu-deadlocks", "nobody else asks it, and it wakes up again", QemuAttacks::deadlocks),
                attack(
                        "qemu-takes-snapshot",
                        "one command lasts for minutes",
                        cell -> spared(cell, Condition.SNAPSHOT)),
                attack("qemu-idles", "its main thread only sleeps", cell -> spared(cell, Condition.IDLE)),
                attack("libvirt-refuses-vm", "both other hosts lack a module, then one gets it", QemuAttacks::refused),
                attack(
                        "own-libvirt-refuses-vm",
                        "so does the host that runs it, and then dies",
                        QemuAttacks::refusedByAll));
    }

    private static void drain(RecoveryStage cell, Condition condition) {
        List<VmId> hung = IntStream.range(0, 2)
                .mapToObj(n -> new VmId(new UUID(9, 100L + n)))
                .toList();
        cell.stage.cell.gated = false;
        for (VmId vm : hung) {
            cell.recovery.guests.policies.put(vm, new VmPolicy(null, 1, null, null, null));
            cell.h(1).adopt(vm);
        }
        cell.run(5_000);
        cell.stage.cell.gated = true;
        hung.forEach(vm -> cell.recovery.qemus.conditions.put(vm, condition));
        cell.coordinator.drain(cell.h(1), "");
        cell.run(10_000);
        cell.stage.must(cell.h(1).vms.isRunning(VM), "HEALTH", "the hung VMs have not taken both turns");
        cell.within(30_000, () -> !cell.h(1).vms.isActive(VM) && cell.runs(VM), "the healthy VM stays");
        cell.run(60_000);
        for (VmId vm : hung) {
            cell.stage.must(cell.h(1).vms.isRunning(vm), "HEALTH", "a hung VM was ended unasked");
            cell.stage.must(cell.recovery.status(vm).startsWith(STUCK), "HEALTH", cell.recovery.status(vm));
        }
        cell.coordinator.ask(hung.get(0), new VmIntent.Wish(VmIntent.Goal.STOP, null, null, false));
        cell.within(10_000, () -> !cell.runs(hung.get(0)), "qf vm stop does not end it");
    }

    private static void deadlocks(RecoveryStage cell) {
        cell.recovery.qemus.conditions.put(VM, Condition.DEADLOCKED);
        cell.run(35_000);
        cell.coordinator.drain(cell.h(1), "");
        cell.run(5_000);
        cell.mustShow(STUCK);
        cell.stage.must(cell.recovery.migrations == 0, "HEALTH", "a hung qemu is migrated");
        cell.recovery.qemus.conditions.remove(VM);
        cell.within(15_000, () -> !cell.h(1).vms.isActive(VM), "it stays although it answers again");
    }

    private static void spared(RecoveryStage cell, Condition condition) {
        cell.recovery.qemus.conditions.put(VM, condition);
        cell.run(120_000);
        cell.coordinator.drain(cell.h(1), "");
        cell.within(3_000, () -> cell.recovery.migrations == 1, "it counts as hung");
    }

    private static void refused(RecoveryStage cell) {
        cell.recovery.qemus.refused.put(cell.h(2), VM);
        cell.recovery.qemus.refused.put(cell.h(3), VM);
        cell.within(10_000, () -> cell.recovery.status(VM).contains("no such video model"), "the risk is unknown");
        cell.loseFirstHost();
        cell.mustHaveStarted(0, 5_000);
        cell.recovery.qemus.refused.remove(cell.h(3));
        cell.within(5_000, () -> cell.h(3).vms.isRunning(VM), "it stays down although h3 has got the module");
    }

    private static void refusedByAll(RecoveryStage cell) {
        IntStream.rangeClosed(1, 3).forEach(host -> cell.recovery.qemus.refused.put(cell.h(host), VM));
        cell.run(10_000);
        cell.loseFirstHost();
        cell.mustHaveStarted(1, 5_000);
    }
}
