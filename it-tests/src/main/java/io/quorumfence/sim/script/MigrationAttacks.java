package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHardware;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimLinks;
import io.quorumfence.sim.world.SimLinks.Memory;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimReboot;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimTransfer;
import io.quorumfence.sim.world.SimTransfer.Answer;
import io.quorumfence.sim.world.SimTransfer.Finish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Large and busy VMs leave h1, which also runs a small idle one. In every script, the simulator reports a guest that
 * stays throttled by more than 80 % for a minute.
 */
final class MigrationAttacks {
    private static final long GIB = 1_024;
    private static final long GIGABIT = 1_000;
    private static final long MINUTE_MS = 60_000;
    private static final long BOOT_NS = 20_000 * SimCell.MILLI;

    /** On a gigabit link no throttle helps: a pass takes 2.7 s, which is more than the longest pause. */
    private static final Memory RESTLESS = Memory.busy(512, 300, 20_000);

    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final Stage stage = cell.stage;
    private final SimRecovery recovery = cell.recovery;
    private final SimLinks links = recovery.links;
    private final SimHost source = cell.h(1);
    private SimPlanner coordinator = cell.coordinator;

    private MigrationAttacks() {
        links.hostMiB = 640 * GIB;
        links.speedMbit = GIGABIT;
        links.setupNs = 1_500 * SimCell.MILLI;
        setMaxPause(2_000);
    }

    static List<Attack> all() {
        return List.of(
                attack("busy-guests-in-a-drain", "two guests never converge", MigrationAttacks::busyGuests),
                attack("busy-guest-gets-the-link", "two guests converge only one by one", MigrationAttacks::oneByOne),
                attack("busy-guest-agent-restarts", "its agent restarts at full throttle", MigrationAttacks::restart),
                attack("migration-aborted-by-hand", "an operator aborts a migration", MigrationAttacks::byHand),
                attack("migration-loses-its-link", "memory stops reaching the destination", it -> it.loses(false)),
                attack("migration-loses-destination", "the destination loses power", it -> it.loses(true)),
                attack("switch-over-loses-its-link", "the last memory does not arrive", it -> it.frozen(false)),
                attack("switch-over-loses-destination", "the destination dies in the pause", it -> it.frozen(true)),
                attack("destination-libvirt-hangs", "it hangs while memory is copied", MigrationAttacks::deaf),
                attack("switch-over-is-not-confirmed", "it hangs at the end", MigrationAttacks::unconfirmed),
                attack("finish-answer-is-reset", "and the source's agent restarts", MigrationAttacks::reset),
                attack("finish-leaves-stale-copy", "the source resumes the guest and dies", MigrationAttacks::stale),
                attack("finish-outlives-libvirt", "a new libvirt leaves the guest paused", MigrationAttacks::held),
                attack("release-loses-its-way", "only the catalog reaches the destination", MigrationAttacks::cutOff),
                attack("virsh-migrate-loses-destination", "before its agent has published it", MigrationAttacks::virsh),
                attack("reading-guest-on-qemu-10", "qemu throttles by the clock", MigrationAttacks::reading),
                attack(
                        "busy-return-then-degraded",
                        "a VM that did not return must leave",
                        MigrationAttacks::thenDegraded),
                attack("busy-guest-returns", "a return does not converge", MigrationAttacks::busyReturn),
                attack("busy-guest-on-degraded-host", "an evacuation does not converge", MigrationAttacks::degraded),
                attack("shutdown-skips-huge-vm", "one VM needs more time than a shutdown has", MigrationAttacks::huge));
    }

    /** These take from minutes to over an hour of simulated time. */
    static List<Attack> slow() {
        return List.of(
                attack("drain-90-vms-1-gbit", "90 idle VMs with 512 GiB leave", it -> it.largeHost(GIGABIT)),
                attack("drain-90-vms-25-gbit", "the same on a fast link", it -> it.largeHost(25 * GIGABIT)),
                attack("drain-90-vms-busy-database", "the largest of them is busy", MigrationAttacks::busyDatabase),
                attack("shutdown-runs-out-of-time", "not all VMs can leave in time", MigrationAttacks::outOfTime),
                attack("reboot-waits-for-progress", "a migration outlasts --wait", MigrationAttacks::slowReboot));
    }

    private static Attack attack(String name, String what, Consumer<MigrationAttacks> script) {
        return new Attack(name, what, () -> {
            MigrationAttacks play = new MigrationAttacks();
            script.accept(play);
            return play.stage.verdict();
        });
    }

    private void largeHost(long speedMbit) {
        links.speedMbit = speedMbit;
        fillHost(Memory.idle(256 * GIB));
        long neededMs = links.neededMs(512 * GIB);
        long plannedMs = coordinator.planDrain(source).durationMs();
        long tookMs = drain(neededMs * 12 / 10, source.vms::isEmpty, "the drain takes over 1.2 times the link's time");
        stage.cell.trace.note(
                stage.cell.time.nowNs(),
                "the drain took " + tookMs + " ms; the link needs " + neededMs + " ms, the plan said " + plannedMs);
        must(tookMs >= neededMs, "the drain is faster than its link");
        must(Math.abs(plannedMs - tookMs) < tookMs / 4, "the plan said " + plannedMs + " ms instead of " + tookMs);
    }

    private void busyDatabase() {
        links.speedMbit = 10 * GIGABIT;
        VmId database = fillHost(Memory.busy(256 * GIB, 32 * GIB, 2_000)).get(0);
        drain(links.neededMs(512 * GIB) * 3, source.vms::isEmpty, "the host is not empty");
        must(transfersOf(database).get(0).throttlePercent() > 0, "the database converges without a throttle");
        mustHaveTried(database, 1);
    }

    /** With the small VM, these are 90 VMs that use 512 GiB. */
    private List<VmId> fillHost(Memory largest) {
        List<Memory> all = new ArrayList<>(List.of(largest));
        all.addAll(Collections.nCopies(4, Memory.idle(16 * GIB)));
        all.addAll(Collections.nCopies(12, Memory.idle(4 * GIB)));
        all.addAll(Collections.nCopies(71, Memory.idle(2 * GIB)));
        all.add(Memory.idle(2 * GIB - 512));
        return start(all.toArray(Memory[]::new));
    }

    /** The idle VM has the lowest priority. Coordinators come and go, and the advised remedy then works. */
    private void busyGuests() {
        List<VmId> busy = start(RESTLESS, RESTLESS);
        SimPlanner second = recovery.startCoordinator();
        drain(150_000, () -> hasLeft(VM), "the idle VM waits behind the busy ones");
        await(MINUTE_MS, () -> busy.stream().allMatch(this::isAborted), "a busy VM is not shown as aborted");
        second.kill();
        setMaxPause(4_000);
        cell.run(10_000);
        busy.forEach(vm -> mustHaveTried(vm, 1));
        must(status().verdict() == Health.DEGRADED, "a stuck drain is healthy");
        for (VmId vm : busy) {
            retry(vm);
            await(2 * MINUTE_MS, () -> hasLeft(vm), "a longer pause and a retry do not move the VM");
        }
    }

    /** Each guest changes memory at 45 % of the link's rate, so it needs a throttle only on a shared link. */
    private void oneByOne() {
        Memory busy = Memory.busy(2 * GIB, GIB, 50);
        List<VmId> vms = start(busy, busy);
        drain(2 * MINUTE_MS, source.vms::isEmpty, "the host is not empty");
        vms.forEach(vm -> must(transfersOf(vm).get(0).throttlePercent() == 0, "a guest is throttled needlessly"));
    }

    private void restart() {
        VmId vm = start(RESTLESS).get(0);
        drain(2 * MINUTE_MS, () -> throttleOf(vm) > 60, "the guest is not throttled");
        CellStatus status = status();
        must(status.verdict() == Health.DEGRADED, "a heavily throttled guest is healthy");
        must(
                status.vms().stream().anyMatch(one -> one.code().equals("migration-throttled")),
                "the status does not name the guest");
        await(MINUTE_MS, () -> throttleOf(vm) > 80, "the guest is not throttled by more than 80 %");
        cell.run(5_000);
        stage.restartAgent(1, 2_000);
        await(MINUTE_MS, () -> isAborted(vm), "the new agent does not abort the migration");
        cell.run(10_000);
        mustHaveTried(vm, 1);
    }

    private void byHand() {
        VmId vm = start(Memory.idle(GIB)).get(0);
        drain(10_000, () -> !transfersOf(vm).isEmpty(), "the migration does not begin");
        cell.run(3_000);
        transfersOf(vm).get(0).abort();
        cell.run(15_000);
        mustHaveTried(vm, 1);
        must(recovery.status(vm).contains("aborted by an operator"), "the outlook does not say why");
        drain(30_000, () -> hasLeft(vm), "a repeated drain does not move the VM");
    }

    /** The drain goes on to the other host without an operator. */
    private void loses(boolean power) {
        VmId vm = start(Memory.idle(GIB)).get(0);
        drain(10_000, () -> !transfersOf(vm).isEmpty(), "the migration does not begin");
        cell.run(3_000);
        SimHost destination = transfersOf(vm).get(0).to;
        if (power) {
            destination.powerOff("scripted");
        } else {
            links.unreachable.add(destination);
        }
        await(2 * MINUTE_MS, () -> hasLeft(vm), "the VM does not go to the other host");
        mustHaveTried(vm, 2);
    }

    /** An abort cannot reach qemu. The guest runs again within a minute, and then goes to the other host. */
    private void frozen(boolean power) {
        SimTransfer transfer = switching();
        if (power) {
            transfer.to.powerOff("scripted");
        } else {
            links.unreachable.add(transfer.to);
        }
        cell.run(1_000);
        transfer.abort();
        must(transfer.isSwitching(), "an abort ends a switch-over that hangs");
        await(MINUTE_MS - 1_000, () -> !transfer.isSwitching(), "the guest stays paused for a minute");
        await(2 * MINUTE_MS, () -> hasLeft(transfer.vm), "the VM does not go to the other host");
        mustHaveTried(transfer.vm, 2);
    }

    /** The migration would end after 22 s. The guest then waits until libvirt gives up. */
    private void deaf() {
        VmId vm = start(Memory.idle(2_600)).get(0);
        drain(10_000, () -> !transfersOf(vm).isEmpty(), "the migration does not begin");
        SimTransfer transfer = transfersOf(vm).get(0);
        links.deaf.add(transfer.to);
        cell.run(45_000);
        links.deaf.clear();
        await(2 * MINUTE_MS, () -> hasLeft(vm), "the VM does not go to the other host");
        mustHaveTried(vm, 2);
        must(recovery.starts == 0, "the guest was booted again");
    }

    /** The destination takes Finish when it wakes, long after the source has resumed the guest. */
    private void unconfirmed() {
        SimTransfer transfer = switching();
        links.deaf.add(transfer.to);
        await(5_000, transfer::isHandedOver, "libvirt does not send Finish");
        cell.run(40_000);
        must(source.vms.isRunning(transfer.vm), "the only copy that can run is gone");
        links.deaf.clear();
        await(2 * MINUTE_MS, () -> hasLeft(transfer.vm), "the VM does not go to another host");
        must(recovery.starts == 0, "the guest was booted again");
    }

    private void reset() {
        SimTransfer transfer = finished(Answer.RESET, 20);
        cell.run(3_000);
        source.agent.kill(0);
        cell.run(500);
        source.agent.start();
        await(MINUTE_MS, () -> !transfer.to.vms.isArriving(transfer.vm), "the stale copy stays");
        await(2 * MINUTE_MS, () -> hasLeft(transfer.vm), "the VM does not go to another host");
        must(recovery.starts == 0, "the guest was booted again");
    }

    /** The oracle reports a stale copy that runs. */
    private void stale() {
        SimTransfer transfer = finished(Answer.RESET, 600);
        cell.run(1_000);
        source.powerOff("scripted");
        await(MINUTE_MS, () -> goesOnElsewhere(transfer.vm), "the VM stays down");
    }

    private void held() {
        SimTransfer transfer = finished(Answer.OUTLIVES_LIBVIRT, 600);
        await(5_000, () -> !transfer.isHeld(), "the guest stays paused");
        must(source.vms.isRunning(transfer.vm), "the guest is gone");
    }

    private void cutOff() {
        SimTransfer transfer = finished(Answer.ARRIVES, 600);
        await(5_000, () -> goesOnElsewhere(transfer.vm), "the guest stays paused");
        must(recovery.starts == 0, "the guest was booted again");
    }

    private void virsh() {
        SimHost destination = cell.h(2);
        cell.run(5_000);
        new SimMove(source, destination, VM, SimCell.MILLI, SimCell.MILLI, 1_000 * SimCell.MILLI).begin();
        await(5_000, () -> destination.vms.isArriving(VM), "the migration does not begin");
        cell.run(500);
        destination.agent.pause(2_000 * SimCell.MILLI, 0);
        await(1_500, () -> !source.vms.isRunning(VM), "the migration does not end");
        destination.powerOff("scripted");
        await(MINUTE_MS, () -> cell.runs(VM), "the VM stays down");
    }

    private boolean goesOnElsewhere(VmId vm) {
        return stage.cell.hosts().stream()
                .anyMatch(host -> host != source && host.vms.isRunning(vm) && !host.vms.isArriving(vm));
    }

    /** A migration whose destination has just taken Finish. Only this one has the fault. */
    private SimTransfer finished(Answer answer, long cutOffSeconds) {
        SimTransfer transfer = switching();
        links.finishes = () -> transfer.isComplete() && !transfer.isFinished()
                ? new Finish(answer, cutOffSeconds * 1_000 * SimCell.MILLI)
                : Finish.SOUND;
        await(5_000, transfer::isFinished, "the destination does not take Finish");
        return transfer;
    }

    /** The last 200 MiB take 1.8 s. */
    private SimTransfer switching() {
        VmId vm = start(Memory.busy(512, 200, 20_000)).get(0);
        drain(MINUTE_MS, () -> transfersOf(vm).stream().anyMatch(SimTransfer::isSwitching), "no switch-over begins");
        return transfersOf(vm).get(0);
    }

    /** The guest changes 65 % of what the link carries, whatever the throttle. */
    private void reading() {
        links.hasQemu10 = true;
        VmId vm = start(Memory.reading(14 * GIB, 73)).get(0);
        drain(8 * MINUTE_MS, () -> hasLeft(vm), "a migration that converges does not finish");
        mustHaveTried(vm, 1);
        must(throttleOf(vm) <= 50, "the guest is throttled by " + throttleOf(vm) + " %");
    }

    /** The abort of a return does not keep the VM from leaving at a shutdown. */
    private void busyReturn() {
        VmId vm = abortedReturn();
        recovery.shutDown(transfersOf(vm).get(0).to, false, BOOT_NS);
        await(MINUTE_MS, recovery.draining::isEmpty, "the shutdown does not go on");
        mustHaveTried(vm, 3);
    }

    private void thenDegraded() {
        VmId vm = abortedReturn();
        SimHost refuge = transfersOf(vm).get(0).to;
        recovery.hardware.fail(refuge, SimHardware.Defect.SAYS_DRAIN, 600_000 * SimCell.MILLI);
        await(2 * MINUTE_MS, () -> !refuge.vms.isActive(vm), "the VM stays on the degraded host");
    }

    /** A VM leaves h1 while it is idle, is too busy to return, and is then idle again. */
    private VmId abortedReturn() {
        VmId vm = start(Memory.idle(2 * GIB)).get(0);
        drain(MINUTE_MS, source.vms::isEmpty, "the host is not empty");
        cell.run(2_000);
        // A pass takes 13 s, so qemu raises the throttle only every 26 s.
        links.memory.put(vm, Memory.busy(2 * GIB, 1_500, 20_000));
        coordinator.resume(source, true);
        await(100_000, () -> isReturnAborted(vm), "the return does not give up early");
        cell.run(10_000);
        mustHaveTried(vm, 2);
        must(status().verdict() == Health.HEALTHY, "a VM that cannot return degrades the cell");
        links.memory.put(vm, Memory.idle(2 * GIB));
        return vm;
    }

    private void degraded() {
        VmId vm = start(RESTLESS).get(0);
        recovery.hardware.fail(source, SimHardware.Defect.SAYS_DRAIN, 600_000 * SimCell.MILLI);
        await(3 * MINUTE_MS, () -> recovery.status(vm).contains("qf vm retry"), "the outlook names no remedy");
        cell.run(10_000);
        mustHaveTried(vm, 1);
        links.memory.put(vm, Memory.idle(512));
        retry(vm);
        await(30_000, () -> hasLeft(vm), "a retry does not move the VM");
    }

    /** The huge VM needs 39 minutes, and restarts elsewhere. */
    private void huge() {
        List<VmId> vms = start(Memory.idle(256 * GIB), Memory.idle(1_500), Memory.idle(1_400));
        VmId large = vms.get(1);
        VmId smaller = vms.get(2);
        recovery.shutDown(source, false, BOOT_NS);
        await(10_000, () -> recovery.status(vms.get(0)).contains("migration-too-long"), "the outlook does not say why");
        await(MINUTE_MS, recovery.draining::isEmpty, "the shutdown waits for the huge VM");
        List<VmId> begun = links.transfers.stream()
                .map(transfer -> transfer.vm)
                .filter(vm -> !vm.equals(VM))
                .toList();
        must(begun.equals(List.of(smaller, large)), "the migrations began in the order " + begun);
        mustHaveTried(VM, 1);
        await(MINUTE_MS, () -> vms.stream().allMatch(cell::runs), "a VM stays down");
    }

    /** Ten minutes carry 65 GiB. The second VM of 48 GiB cannot arrive, and must not delay the small ones. */
    private void outOfTime() {
        List<VmId> vms = start(Memory.idle(48 * GIB), Memory.idle(47 * GIB), Memory.idle(8 * GIB));
        recovery.shutDown(source, false, BOOT_NS);
        await(11 * MINUTE_MS, recovery.draining::isEmpty, "the shutdown does not go on");
        List<VmId> arrived = links.transfers.stream()
                .filter(transfer -> !transfer.isAborted())
                .map(transfer -> transfer.vm)
                .toList();
        must(Set.copyOf(arrived).equals(Set.of(VM, vms.get(1), vms.get(2))), "the VMs that arrived are " + arrived);
        await(MINUTE_MS, () -> vms.stream().allMatch(cell::runs), "a VM stays down");
    }

    /** The command's limit is 150 s here, and the VM needs 183 s each way. */
    private void slowReboot() {
        VmId vm = start(Memory.idle(20 * GIB)).get(0);
        SimReboot reboot = new SimReboot(stage.cell, recovery, coordinator);
        reboot.start(new RebootRound("r", 1, List.of("h1"), "", List.of(), List.of()));
        await(10 * MINUTE_MS, () -> !reboot.isRunning(), "the command does not end");
        String last = reboot.steps.get(reboot.steps.size() - 1);
        must(last.contains("FINISH") && source.vms.isRunning(vm), "the command ends with " + last);
    }

    /** Starts VMs on h1 that have a higher priority than the small one. */
    private List<VmId> start(Memory... sizes) {
        List<VmId> vms = new ArrayList<>();
        stage.cell.gated = false;
        for (Memory memory : sizes) {
            VmId vm = new VmId(new UUID(9, 100L + vms.size()));
            links.memory.put(vm, memory);
            recovery.guests.policies.put(vm, new VmPolicy(null, 1, null, null, null));
            source.adopt(vm);
            vms.add(vm);
        }
        cell.run(5_000);
        stage.cell.gated = true;
        return vms;
    }

    /** Changes the setting, and restarts the coordinator. */
    private void setMaxPause(long ms) {
        recovery.moves = new RecoverySettings.Moves(
                RecoverySettings.ReturnVms.MAINTENANCE, Duration.ofMinutes(10), true, Duration.ofMillis(ms));
        coordinator.kill();
        coordinator = recovery.startCoordinator();
    }

    /** Returns how long it took until the condition held. */
    private long drain(long limitMs, BooleanSupplier so, String otherwise) {
        long begunNs = stage.cell.time.nowNs();
        coordinator.drain(source, "");
        await(limitMs, so, otherwise);
        return (stage.cell.time.nowNs() - begunNs) / SimCell.MILLI;
    }

    private void retry(VmId vm) {
        coordinator.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(vm)));
    }

    private CellStatus status() {
        return new SimReboot(stage.cell, recovery, coordinator).view().status();
    }

    private boolean hasLeft(VmId vm) {
        return !source.vms.isActive(vm) && cell.runs(vm);
    }

    private boolean isAborted(VmId vm) {
        return recovery.status(vm).startsWith("blocked migration-aborted");
    }

    private boolean isReturnAborted(VmId vm) {
        return coordinator.planner().returns().stream()
                .anyMatch(back -> back.entry().vm().equals(vm)
                        && back.state() == ReturnStatus.State.BLOCKED
                        && back.detail().contains("qf host return h1 tries again"));
    }

    private List<SimTransfer> transfersOf(VmId vm) {
        return links.transfers.stream()
                .filter(transfer -> transfer.vm.equals(vm))
                .toList();
    }

    private int throttleOf(VmId vm) {
        return transfersOf(vm).stream()
                .mapToInt(SimTransfer::throttlePercent)
                .max()
                .orElse(0);
    }

    private void mustHaveTried(VmId vm, int times) {
        must(transfersOf(vm).size() == times, transfersOf(vm).size() + " migrations of one VM instead of " + times);
    }

    private void await(long limitMs, BooleanSupplier so, String otherwise) {
        for (long ms = 0; ms < limitMs && !so.getAsBoolean(); ms += 100) {
            cell.run(100);
        }
        must(so.getAsBoolean(), otherwise);
    }

    private void must(boolean so, String what) {
        stage.must(so, "MIGRATION", what);
    }
}
