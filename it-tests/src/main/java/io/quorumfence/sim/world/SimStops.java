package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.shutdown.ShutdownBinding;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Stops guests and powers hosts off for the agents' cores, and plays the guests' part in that. */
public final class SimStops {
    private static final long SHUTDOWN_NS = 3_000 * SimCell.MILLI;

    /** How long each guest takes from the power button to its end, if not 3 s. */
    public final Map<VmId, Long> shutdownNs = new HashMap<>();

    /** How many presses each guest still ignores. */
    public final Map<VmId, Integer> ignoredPresses = new HashMap<>();

    /** When each guest was first asked, and when it last ended. */
    public final Map<VmId, Long> askedNs = new HashMap<>();

    public final Map<VmId, Long> endedNs = new HashMap<>();
    public final Set<VmId> destroyed = new TreeSet<>();

    /** What systemd does when an agent asks for a power-off. */
    public Consumer<SimHost> powerOff;

    private record Saved(UUID bootId, HostCommand.Stops stops) {}

    private final SimRecovery recovery;
    private final Map<HostId, ShutdownBinding.Memory> bindings = new HashMap<>();
    private final Map<HostId, Saved> saved = new HashMap<>();

    SimStops(SimRecovery recovery) {
        this.recovery = recovery;
        powerOff = host -> recovery.shutDown(host, true, TimeUnit.DAYS.toNanos(1));
    }

    /** What an earlier agent process of this boot has left. */
    HostCommand.Stops saved(SimHost host) {
        Saved found = saved.get(host.id);
        return found != null && found.bootId.equals(host.bootId) ? found.stops : HostCommand.Stops.NONE;
    }

    void serve(SimRecoveryProcess process) {
        SimHost host = process.host;
        process.run(HostCommand.Stops.class, stops -> saved.put(host.id, new Saved(host.bootId, stops)));
        process.answer(HostCommand.LoadBinding.class, any -> Optional.ofNullable(bindings.get(host.id)));
        process.run(HostCommand.SaveBinding.class, it -> bindings.put(host.id, it.memory()));
        process.run(HostCommand.PowerOff.class, any -> powerOff.accept(host));
        process.run(HostCommand.StopGuest.class, it -> {
            if (!host.vms.libvirtHangs) {
                carryOut(
                        host,
                        it,
                        saved(host).guests().stream()
                                .anyMatch(stop -> stop.order().vm().equals(it.vm())
                                        && stop.order().plan() == null));
            }
        });
    }

    void carryOut(SimHost host, HostCommand.StopGuest step, boolean byOwner) {
        VmId vm = step.vm();
        host.note(step.toString());
        if (byOwner
                && host.vms.domainId(vm) == step.id()
                && recovery.domains(host).isSettled(vm)) {
            recovery.intents.stopsForOperator(host, vm);
        }
        switch (step.means()) {
            case POWER_BUTTON -> {
                askedNs.putIfAbsent(vm, host.cell.time.nowNs());
                if (ignoredPresses.merge(vm, -1, Integer::sum) < 0) {
                    host.after(shutdownNs.getOrDefault(vm, SHUTDOWN_NS), () -> end(host, step, byOwner));
                }
            }
            case DESTROY -> {
                destroyed.add(vm);
                end(host, step, byOwner);
            }
            case ABORT_MIGRATION ->
                recovery.links.transfers.stream()
                        .filter(transfer -> transfer.from == host && transfer.vm.equals(vm))
                        .toList()
                        .forEach(SimTransfer::abort);
            case GUEST_AGENT -> {}
        }
    }

    private void end(SimHost host, HostCommand.StopGuest step, boolean byOwner) {
        if (host.vms.isRunning(step.vm()) && host.vms.domainId(step.vm()) == step.id()) {
            endedNs.put(step.vm(), host.cell.time.nowNs());
            if (byOwner) {
                host.vms.stop(step.vm());
            } else {
                host.vms.stopForRestart(step.vm(), step.means() == Hypervisor.StopMeans.DESTROY);
            }
        }
    }
}
