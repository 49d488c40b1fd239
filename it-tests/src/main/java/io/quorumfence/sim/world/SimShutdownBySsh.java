package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.port.Hypervisor.StopMeans;
import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.coordinator.protocol.Stopping.Guest;
import io.quorumfence.coordinator.recovery.core.shutdown.AgentlessHosts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code qf cell shutdown} while it watches, and shutdown-host.sh on the hosts that it logs in to. */
final class SimShutdownBySsh {
    private static final long SECOND = 1_000 * SimCell.MILLI;

    private final AgentlessHosts hosts = new AgentlessHosts();
    private final Set<SimHost> last = new HashSet<>();
    private final Map<VmId, Long> pressedNs = new HashMap<>();
    private final SimRecovery recovery;
    private final SimCell cell;

    SimShutdownBySsh(SimRecovery recovery, SimCell cell) {
        this.recovery = recovery;
        this.cell = cell;
    }

    void follow(CellStop now) {
        hosts.next(now, cell.time.nowNs()).forEach(step -> call(step, now.remainingMs()));
    }

    private void call(AgentlessHosts.Step step, long remainingMs) {
        SimHost host = cell.host(new HostId(step.host().host()));
        if (!host.responds()
                || !host.sshOpen
                || !host.bootId.toString().equals(step.host().bootId())) {
            hosts.done(step, false, cell.time.nowNs());
            return;
        }
        host.note("is told by ssh: " + step.action());
        switch (step.action()) {
            case START_AGENT -> host.standIn.systemdStartsAgent();
            case STOP_GUESTS -> {
                if (!host.tmpfs.isShutDownBySsh) {
                    host.tmpfs.isShutDownBySsh = true;
                    host.agent.stop();
                    run(host, step.host().guests(), cell.time.nowNs(), remainingMs * SimCell.MILLI);
                }
            }
            case POWER_OFF -> last.add(host);
            case CANCEL -> host.tmpfs.isShutDownBySsh = false;
        }
        hosts.done(step, true, cell.time.nowNs());
    }

    private void run(SimHost host, List<Guest> guests, long begunNs, long limitNs) {
        if (!host.tmpfs.isShutDownBySsh) {
            return;
        }
        long spentNs = cell.time.nowNs() - begunNs;
        List<Guest> left = guests.stream()
                .filter(guest -> host.vms.libvirtHangs || host.vms.isRunning(VmId.of(guest.vm())))
                .toList();
        if (left.isEmpty()
                ? last.contains(host) || spentNs >= limitNs + 3 * SECOND
                : spentNs >= limitNs + 20 * SECOND) {
            recovery.stops.powerOff.accept(host);
            return;
        }
        for (Guest guest : host.vms.libvirtHangs ? List.<Guest>of() : left) {
            VmId vm = VmId.of(guest.vm());
            if (spentNs >= limitNs) {
                stop(host, vm, StopMeans.DESTROY);
            } else if (spentNs >= guest.askInMs() * SimCell.MILLI
                    && spentNs - pressedNs.getOrDefault(vm, -5 * SECOND) >= 5 * SECOND) {
                pressedNs.put(vm, spentNs);
                stop(host, vm, StopMeans.POWER_BUTTON);
            }
        }
        host.after(SECOND, () -> run(host, guests, begunNs, limitNs));
    }

    private void stop(SimHost host, VmId vm, StopMeans means) {
        recovery.stops.carryOut(host, new HostCommand.StopGuest(0, vm, host.vms.domainId(vm), means), false);
    }
}
