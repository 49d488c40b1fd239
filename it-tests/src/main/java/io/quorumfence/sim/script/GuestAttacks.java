package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGuests;
import io.quorumfence.sim.world.SimGuests.Condition;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimPlanner;
import java.util.List;
import java.util.stream.IntStream;

/** Guests panic and hang, or only seem to, and VMs start after others. Each host runs one VM at first. */
final class GuestAttacks {
    private static final VmId APP = vmOf(2);
    private static final VmId WEB = vmOf(3);

    private GuestAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("guest-panics", "a guest panics again and again", GuestAttacks::panics),
                attack("guests-panic", "all guests panic, one of them with restarts off", GuestAttacks::allPanic),
                attack("guest-panics-in-migration", "its destination loses power", GuestAttacks::panicsInMigration),
                attack("guest-dumps", "libvirt dumps a panicked guest", cell -> spared(cell, Condition.DUMPING)),
                attack("guest-hangs", "a watched and an unwatched guest hang", GuestAttacks::hangs),
                attack("guests-hang", "all guests hang at once", GuestAttacks::allHang),
                attack("guest-is-mute", "only its agent hangs", cell -> spared(cell, Condition.MUTE)),
                attack(
                        "guest-stops-agent",
                        "it idles without its agent",
                        cell -> spared(cell, Condition.AGENT_STOPPED)),
                attack("guest-is-paused", "its owner pauses it", cell -> spared(cell, Condition.PAUSED)),
                attack("guest-waits-for-disk", "its disk stalls", cell -> spared(cell, Condition.DISK_STALLED)),
                attack("guest-is-frozen", "it falls silent in a backup", GuestAttacks::frozen),
                attack("guest-never-answered", "its agent is silent from the first", GuestAttacks::neverAnswered),
                attack("guest-wakes-up", "it answers while its reset is ordered", GuestAttacks::wakes),
                attack(
                        "order-after-blackout",
                        "all hosts lose power, then the coordinator changes",
                        GuestAttacks::blackout),
                attack(
                        "order-after-long-outage",
                        "all hosts are off for longer than the wait, twice",
                        GuestAttacks::outage),
                attack("order-after-crashes", "a host's VMs crash, the last of a chain first", GuestAttacks::crashes),
                attack("order-times-out", "the first VM of a chain is never ready", GuestAttacks::timeout),
                attack("order-without-waiting", "the first VM runs elsewhere, then is stopped", GuestAttacks::noWait));
    }

    private static SimGuests watch(RecoveryStage cell, VmId... vms) {
        for (VmId vm : vms) {
            cell.recovery.guests.policies.put(vm, VmPolicy.ofGuest(null, null, null, "40s"));
        }
        cell.run(14_000);
        return cell.recovery.guests;
    }

    private static void mustHaveReset(RecoveryStage cell, int resets, long afterMs) {
        cell.run(afterMs);
        int made = cell.recovery.guests.resets;
        cell.stage.must(made == resets, "HEALTH", made + " resets instead of " + resets);
    }

    private static void panics(RecoveryStage cell) {
        for (int panic = 1; panic <= 4; panic++) {
            cell.recovery.guests.set(VM, Condition.PANICKED);
            mustHaveReset(cell, Math.min(panic, 3), 8_000);
        }
        cell.mustShow("held crash-loop");
    }

    /** The reset waits until libvirt has given the migration up. */
    private static void panicsInMigration(RecoveryStage cell) {
        new SimMove(cell.h(1), cell.h(2), VM, 0, 0, 20_000 * SimCell.MILLI).begin();
        cell.within(5_000, () -> cell.h(2).vms.isRunning(VM), "the migration does not begin");
        cell.stage.powerOff(2);
        cell.recovery.guests.set(VM, Condition.PANICKED);
        mustHaveReset(cell, 0, 20_000);
        mustHaveReset(cell, 1, 20_000);
    }

    private static void allPanic(RecoveryStage cell) {
        cell.recovery.guests.policies.put(WEB, new VmPolicy(false, null, null, null, null));
        cell.run(2_000);
        List.of(VM, APP, WEB).forEach(vm -> cell.recovery.guests.set(vm, Condition.PANICKED));
        mustHaveReset(cell, 2, 8_000);
    }

    private static void hangs(RecoveryStage cell) {
        SimGuests guests = watch(cell, VM);
        guests.set(VM, Condition.HUNG);
        guests.set(APP, Condition.HUNG);
        mustHaveReset(cell, 1, 72_000);
    }

    private static void allHang(RecoveryStage cell) {
        SimGuests guests = watch(cell, VM, APP, WEB);
        List.of(VM, APP, WEB).forEach(vm -> guests.set(vm, Condition.HUNG));
        mustHaveReset(cell, 0, 72_000);
        cell.mustShow("waiting guest-hung");
    }

    private static void spared(RecoveryStage cell, Condition condition) {
        watch(cell, VM).set(VM, condition);
        mustHaveReset(cell, 0, 72_000);
    }

    private static void frozen(RecoveryStage cell) {
        watch(cell, VM).set(VM, Condition.FROZEN);
        cell.run(12_000);
        cell.recovery.guests.set(VM, Condition.FROZEN_AND_SILENT);
        mustHaveReset(cell, 0, 72_000);
    }

    private static void neverAnswered(RecoveryStage cell) {
        cell.recovery.guests.set(VM, Condition.FROZEN_AND_SILENT);
        watch(cell, VM);
        mustHaveReset(cell, 0, 58_000);
    }

    private static void wakes(RecoveryStage cell) {
        watch(cell, VM).set(VM, Condition.FROZEN_AND_SILENT);
        cell.within(72_000, () -> cell.recovery.status(VM).startsWith("waiting guest-hung"), "no hang is found");
        cell.run(4_950); // The last question takes 5 s.
        cell.recovery.guests.set(VM, Condition.WORKS);
        mustHaveReset(cell, 0, 10_000);
    }

    /** The VM of h3 starts after that of h2, and that one after the VM of h1. */
    private static SimGuests chain(RecoveryStage cell, String timeout) {
        SimGuests guests = cell.recovery.guests;
        guests.policies.put(VM, VmPolicy.ofGuest(null, null, "agent", null));
        guests.policies.put(APP, VmPolicy.ofGuest(List.of(VM.toString()), timeout, "5s", null));
        guests.policies.put(WEB, VmPolicy.ofGuest(List.of(APP.toString()), timeout, null, null));
        cell.run(12_000);
        return guests;
    }

    private static void mustFollow(RecoveryStage cell, VmId first, VmId second, long byNs) {
        long gapNs = cell.recovery.guests.bootedNs(second) - cell.recovery.guests.bootedNs(first);
        cell.stage.must(gapNs >= byNs, "ORDER", second + " starts " + gapNs / SimCell.MILLI + " ms after " + first);
    }

    private static void blackout(RecoveryStage cell) {
        chain(cell, "5m");
        cell.coordinator.kill();
        cell.stage.cell.hosts().forEach(host -> host.powerOff("scripted"));
        cell.run(20_000);
        SimPlanner next = cell.recovery.startCoordinator();
        cell.stage.cell.hosts().forEach(SimHost::powerOn);
        cell.within(20_000, () -> cell.runs(VM), "the first VM does not run");
        next.kill();
        cell.recovery.startCoordinator();
        cell.within(20_000, () -> cell.runs(APP) && cell.runs(WEB), "the other VMs do not run");
        mustFollow(cell, VM, APP, SimGuests.BOOT_NS);
        mustFollow(cell, APP, WEB, 4_900 * SimCell.MILLI);
    }

    private static void outage(RecoveryStage cell) {
        chain(cell, "1m");
        for (SimHost host : cell.stage.cell.hosts()) {
            List.copyOf(host.vms.all()).forEach(host.vms::stopForShutdown);
            host.shutDown(180_000 * SimCell.MILLI);
        }
        cell.run(180_000);
        cell.within(60_000, () -> cell.runs(VM), "the first VM does not run");
        cell.run(1_000);
        cell.stage.must(!cell.runs(APP), "ORDER", "the second VM has not waited");
        cell.stage.cell.hosts().forEach(host -> host.powerOff("scripted"));
        cell.run(180_000);
        cell.stage.cell.hosts().forEach(SimHost::powerOn);
        cell.within(60_000, () -> cell.runs(VM) && cell.runs(APP) && cell.runs(WEB), "the VMs do not run");
        mustFollow(cell, VM, APP, SimGuests.BOOT_NS);
        mustFollow(cell, APP, WEB, 4_900 * SimCell.MILLI);
    }

    private static void crashes(RecoveryStage cell) {
        List.of(APP, WEB).forEach(vm -> cell.coordinator.migrate(vm, cell.h(1)));
        cell.within(30_000, () -> cell.h(1).vms.isRunning(APP) && cell.h(1).vms.isRunning(WEB), "no migration");
        chain(cell, "5m");
        cell.run(10_000);
        for (VmId vm : List.of(WEB, APP, VM)) {
            cell.h(1).vms.crash(vm);
            cell.run(700);
        }
        cell.within(700, () -> cell.runs(VM), "the first VM waits");
        cell.within(30_000, () -> cell.runs(APP) && cell.runs(WEB), "the other VMs do not run");
        mustFollow(cell, VM, APP, SimGuests.BOOT_NS);
        mustFollow(cell, APP, WEB, 4_900 * SimCell.MILLI);
    }

    private static void timeout(RecoveryStage cell) {
        SimGuests guests = chain(cell, "20s");
        IntStream.rangeClosed(1, 3).forEach(host -> cell.h(host).vms.crash(vmOf(host)));
        cell.within(4_000, () -> cell.runs(VM), "the first VM does not run");
        guests.set(VM, Condition.AGENT_STOPPED);
        cell.within(32_000, () -> cell.runs(APP) && cell.runs(WEB), "the other VMs wait for ever");
        mustFollow(cell, VM, APP, 17_000 * SimCell.MILLI);
        mustFollow(cell, APP, WEB, 4_900 * SimCell.MILLI);
    }

    private static void noWait(RecoveryStage cell) {
        chain(cell, "5m");
        cell.h(2).vms.crash(APP);
        cell.within(4_000, () -> cell.runs(APP), "it waits for a VM that is ready");
        cell.h(1).vms.stop(VM);
        cell.run(2_000);
        cell.h(2).vms.crash(APP);
        cell.within(4_000, () -> cell.runs(APP), "it waits for a VM that its owner has stopped");
    }
}
