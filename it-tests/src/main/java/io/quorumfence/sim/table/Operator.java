package io.quorumfence.sim.table;

import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.table.VmLog.Wish;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the table's commands, and tells the {@link VmLog} what each is meant to bring about. The operator uses the last
 * coordinator that runs, and never repeats a command.
 */
final class Operator {
    /** The numbers of the VMs on a host that the commands are about. */
    private static final int RUNNING = 0;

    private static final int RESTARTS_FOR_MAINTENANCE = 1;
    private static final int STOPS_FOR_MAINTENANCE = 2;
    private static final int STOPPED = 9;

    /** Until the second command of two. */
    private static final int PAUSE_SECONDS = 45;

    private static final long GUEST_DEADLINE_MS = 30_000;

    /** Long enough for a host to boot that had no power when the order came. */
    private static final int CELL_OFF_SECONDS = 240;

    private final Site site;
    private final SimRecovery recovery;

    Operator(Site site) {
        this.site = site;
        recovery = site.recovery;
    }

    /** Gives the host a stopped VM, and a running one for each maintenance policy. All guests need 10 s to end. */
    void prepare(TableFault command, SimHost host) {
        site.vms.excuseShutdowns();
        recovery.guests.policies.put(
                Site.vm(host, RESTARTS_FOR_MAINTENANCE), VmPolicy.ofPlacement(null, null, null, "restart"));
        // In a reboot this VM would always be late, and hide whether another one is.
        if (command != TableFault.HOST_REBOOT) {
            recovery.guests.policies.put(
                    Site.vm(host, STOPS_FOR_MAINTENANCE), VmPolicy.ofPlacement(null, null, null, "stop"));
        }
        site.cell.oracle.fates.lastHosts().keySet().forEach(vm -> recovery.stops.shutdownNs.put(vm, 10 * Site.SECOND));
        VmId vm = Site.vm(host, STOPPED);
        host.adopt(vm);
        site.after(4, () -> {
            host.vms.stop(vm);
            site.vms.wish(vm, Wish.STOPPED);
        });
    }

    void start(SimHost host) {
        VmId vm = Site.vm(host, STOPPED);
        qf(coordinator -> {
            site.vms.wish(vm, Wish.RUNNING);
            request(coordinator, vm, true, Optional.empty());
        });
    }

    /** Moves the stopped VM to the other one of the first two hosts. */
    void moveAndStart(SimHost host) {
        HostId to = site.cell.host(1 - host.index).id;
        qf(coordinator -> request(coordinator, Site.vm(host, STOPPED), false, Optional.of(to)));
        site.after(PAUSE_SECONDS + 20, () -> start(host)); // after the move's deadline of a minute
    }

    void editAndStart(SimHost host) {
        VmId vm = Site.vm(host, STOPPED);
        recovery.owners.edit(host, vm);
        recovery.domains(host).stored(vm).ifPresent(site.vms::mustRunAs);
        site.after(PAUSE_SECONDS, () -> start(host));
    }

    private void request(SimPlanner coordinator, VmId vm, boolean starts, Optional<HostId> to) {
        TrackedIntent request = coordinator.ask(
                vm, new VmIntent.Wish(starts ? VmIntent.Goal.START : VmIntent.Goal.MOVE, to.orElse(null), null, false));
        site.waitFor(() -> request.outcome().isPresent() || !site.runs(coordinator), () -> {});
    }

    /**
     * {@code qf vm shutdown} or {@code qf vm stop}. It binds the cell once the command reports success.
     */
    void stop(SimHost host, boolean isForced) {
        VmId vm = Site.vm(host, RUNNING);
        qf(coordinator -> {
            site.vms.wish(vm, Wish.STOPPING);
            var request = coordinator.ask(
                    vm,
                    isForced
                            ? new VmIntent.Wish(VmIntent.Goal.STOP, null, null, false)
                            : new VmIntent.Wish(VmIntent.Goal.SHUT_DOWN, null, null, false, GUEST_DEADLINE_MS));
            site.waitFor(
                    () -> request.outcome().isPresent() || !site.runs(coordinator),
                    () -> request.outcome()
                            .filter(end -> end.stage() == VmIntent.Stage.DONE)
                            .ifPresent(done -> site.vms.wish(vm, Wish.STOPPED)));
        });
    }

    void drainAndResume(SimHost host) {
        qf(coordinator -> coordinator.drain(host, "maintenance"));
        site.after(PAUSE_SECONDS, () -> qf(coordinator -> coordinator.resume(host, true)));
    }

    void reboot(SimHost host) {
        if (host.up && !host.isFrozen()) {
            recovery.shutDown(host, false, Site.SECOND);
            site.waitFor(() -> !host.up, () -> {});
        }
    }

    void hold(int seconds) {
        new SimOperators(site.cell).hold(seconds * 1_000L);
    }

    /** No VM may run when the operator comes back to switch the hosts on. The VMs' downtime counts from that boot. */
    void shutDownCell() {
        qf(coordinator -> {
            coordinator.shutDownCell(GUEST_DEADLINE_MS);
            site.vms.replaceWishes(Wish.RUNNING, Wish.NONE);
            site.after(CELL_OFF_SECONDS, () -> {
                site.vms.noneMayRun();
                site.cell.hosts().forEach(site::switchOn);
                site.after(Site.BOOT_SECONDS, () -> site.vms.replaceWishes(Wish.NONE, Wish.RUNNING));
            });
        });
    }

    /** Cancels while the guests of every host are still shutting down. */
    void cancelCellShutdown() {
        qf(coordinator -> {
            coordinator.shutDownCell(GUEST_DEADLINE_MS);
            site.after(6, () -> qf(SimPlanner::cancelCellShutdown));
        });
    }

    private void qf(Consumer<SimPlanner> command) {
        site.lastCoordinator().ifPresent(command);
    }
}
