package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Qemu;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The qemu processes of a cell with recovery: which of them answer, and which VMs a host's libvirt refuses. */
public final class SimQemus {
    private static final long LOOK_NS = 500 * SimCell.MILLI;

    /** What the main thread of a qemu does. Without one it works, and answers. */
    public enum Condition {
        /** It sleeps until a command comes. */
        IDLE,
        /** It has got SIGSTOP. */
        STOPPED,
        /** It looks idle, and answers no command. */
        DEADLOCKED,
        /** It works on one command for a long time. */
        SNAPSHOT
    }

    public final Map<VmId, Condition> conditions = new HashMap<>();

    /** The one VM that a host's libvirt refuses. */
    public final Map<SimHost, VmId> refused = new HashMap<>();

    /** The VMs with a call that waits for their qemu. */
    private final Set<VmId> awaited = new HashSet<>();

    private final Map<VmId, Long> answeredNs = new HashMap<>();

    SimQemus() {}

    void serve(SimRecoveryProcess process, SimRecovery recovery) {
        SimHost host = process.host;
        process.answer(HostCommand.ReadQemus.class, any -> {
            Map<VmId, Qemu> seen = new TreeMap<>();
            host.vms.all().forEach(vm -> seen.put(vm, look(host, vm)));
            return new HostCommand.QemusSeen(seen, vm -> recovery.guests.is(vm, SimGuests.Condition.DISK_STALLED));
        });
        process.serve(HostCommand.AskQemu.class, (it, end) -> {
            VmId vm = it.ask().vm();
            boolean isAwaited = awaited.contains(vm) || conditions.get(vm) == Condition.SNAPSHOT;
            if (isAwaited || !it.ask().sendsCommand()) {
                end.with(isAwaited);
            } else {
                whenAnswering(process, vm, () -> end.with(false));
            }
        });
        process.answer(
                HostCommand.TryDefinitions.class,
                it -> new HostCommand.Tried(
                        it.definitions().stream()
                                .filter(xml -> refused.containsKey(host)
                                        && recovery.images.read(xml).vm().equals(refused.get(host)))
                                .collect(Collectors.toMap(xml -> xml, xml -> "no such video model")),
                        Map.of()));
    }

    boolean isAwaited(VmId vm) {
        return awaited.contains(vm);
    }

    /** Goes on once the qemu has answered or ended. */
    void whenAnswering(SimRecoveryProcess process, VmId vm, Runnable then) {
        Condition condition = conditions.get(vm);
        if (condition != null && condition != Condition.IDLE && process.host.vms.isRunning(vm)) {
            awaited.add(vm);
            process.after(LOOK_NS, () -> whenAnswering(process, vm, then));
        } else {
            awaited.remove(vm);
            answeredNs.put(vm, process.host.nowNs());
            then.run();
        }
    }

    private Qemu look(SimHost host, VmId vm) {
        Condition condition = conditions.get(vm);
        boolean works = condition == null || condition == Condition.SNAPSHOT;
        return new Qemu(
                vm.toString(),
                host.vms.domainId(vm),
                works ? host.nowNs() : answeredNs.getOrDefault(vm, 0L),
                condition == Condition.STOPPED);
    }
}
