package io.quorumfence.agent.fencing.core.disk;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last writes of VMs that this agent did not end: a guest shut down, somebody called {@code virsh destroy}, qemu
 * crashed. The kernel's NFS client lets a killed process go that waits for a write, and sends the write when the server
 * is back. So such a VM is gone only once each quorum storage that holds a disk of it has shown that it does not hang,
 * by an operation of its worker that was begun after the end (decision 0193).
 */
final class LastWrites {
    /** What a storage that does not hang takes for an operation, with room for a busy one. */
    static final long QUICK_NS = 500 * Timing.MILLI;

    /**
     * What a storage has yet to show.
     *
     * @param fromNs an operation that is begun from then on shows it
     * @param answered whether it has answered since the end: what was held back is on its way since then
     */
    record Due(StorageId storage, long fromNs, boolean answered) {}

    private LastWrites() {}

    // --- which VMs

    /** The descriptions have changed. One that is missing may be of a VM whose process is still there. */
    static void described(DiskState s) {
        learn(s, running(s));
    }

    static void listed(DiskState s, boolean complete, boolean selfFencing, long nowNs) {
        if (s.inventory.traits().isEmpty() && s.diskStorages.isEmpty()) {
            return;
        }
        Set<VmId> running = running(s);
        s.lastWrites.keySet().removeIf(running::contains);
        Map<VmId, List<StorageId>> before = s.diskStorages;
        learn(s, running.stream().filter(vm -> !before.containsKey(vm)).toList());
        if (selfFencing) {
            return; // which of them the self-fence has ended it says afterwards
        }
        s.endedHere.removeAll(running);
        // A list that was cut short ends nothing, and makes nobody forget who ran.
        if (complete) {
            left(s, running, nowNs);
        }
    }

    /**
     * The self-fence has found no VM any more. Those that it did not end itself, others ended, perhaps just before,
     * and no list has shown it yet.
     */
    static void stopped(DiskState s, long nowNs) {
        left(s, s.replica.spared(), nowNs);
    }

    private static void left(DiskState s, Set<VmId> running, long nowNs) {
        if (running.containsAll(s.diskStorages.keySet())) {
            return;
        }
        Map<VmId, List<StorageId>> left = new HashMap<>();
        s.diskStorages.forEach((vm, storages) -> {
            if (running.contains(vm)) {
                left.put(vm, storages);
            } else {
                ended(s, vm, storages, nowNs);
            }
        });
        s.diskStorages = left;
    }

    private static Set<VmId> running(DiskState s) {
        return s.inventory.vms().stream()
                .filter(seen -> seen.pid() > 0)
                .map(VmSeen::vm)
                .collect(Collectors.toSet());
    }

    private static void learn(DiskState s, Collection<VmId> vms) {
        List<VmId> described =
                vms.stream().filter(s.inventory.traits()::containsKey).toList();
        if (!described.isEmpty()) {
            Map<VmId, List<StorageId>> known = new HashMap<>(s.diskStorages);
            described.forEach(vm -> known.put(
                    vm,
                    storagesOf(s, Objects.requireNonNull(s.inventory.traits().get(vm)))));
            s.diskStorages = known;
        }
    }

    private static List<StorageId> storagesOf(DiskState s, VmTraits traits) {
        return s.config.storages().stream()
                .filter(spec -> traits.disks().stream().anyMatch(spec::holds))
                .map(StorageSpec::id)
                .toList();
    }

    private static void ended(DiskState s, VmId vm, List<StorageId> storages, long nowNs) {
        if (s.stops.containsKey(vm) || s.endedHere.contains(vm)) {
            return; // ended by this agent, which follows it there (decisions 0130 and 0193)
        }
        List<Due> dues = storages.stream()
                .map(id -> Objects.requireNonNull(s.workers.get(id)))
                .filter(worker ->
                        worker.isOpen()) // a shut one may stay so for days, and says nothing of the VM's disks
                .map(worker -> new Due(
                        worker.id(),
                        Math.max(nowNs, s.unsteadyNs.getOrDefault(worker.id(), Timing.NEVER) + s.timing.flightNs()),
                        false))
                .toList();
        if (!dues.isEmpty()) {
            s.lastWrites.put(vm, dues);
        }
    }

    // --- what the storages show

    /** The worker's operation has ended just now. */
    static void finished(DiskState s, WorkerState worker, boolean ok, long nowNs) {
        if (!ok || nowNs - worker.opStartedNs() >= QUICK_NS) {
            s.unsteadyNs.put(worker.id(), nowNs);
        }
        if (!s.lastWrites.isEmpty()) {
            s.lastWrites.replaceAll((vm, dues) -> dues.stream()
                    .flatMap(
                            due -> due.storage().equals(worker.id()) ? left(s, worker, due, ok, nowNs) : Stream.of(due))
                    .toList());
        }
    }

    /**
     * What the kernel held back while the storage hung it sends when the storage answers, so behind an operation that
     * hung comes another one, begun T_flight later. That one may be slow: else a storage that always is would never do.
     */
    private static Stream<Due> left(DiskState s, WorkerState worker, Due due, boolean ok, long nowNs) {
        long tookNs = nowNs - worker.opStartedNs();
        boolean quick = ok && tookNs < QUICK_NS;
        boolean silent = !ok || tookNs >= s.timing.suspectNs() + worker.slowRoundNs();
        boolean after = worker.opStartedNs() >= due.fromNs();
        if (after && (quick || (due.answered() && !silent))) {
            return Stream.empty();
        }
        boolean anew = silent || (!quick && !due.answered());
        return Stream.of(anew ? new Due(due.storage(), nowNs + s.timing.flightNs(), ok) : due);
    }

    /** The worker has just shown that the storage answers, and shows nothing any more: what was held back lands now. */
    static void over(DiskState s, WorkerState worker, long nowNs) {
        s.lastWrites.replaceAll((vm, dues) -> dues.stream()
                .map(due -> due.storage().equals(worker.id())
                        ? new Due(worker.id(), nowNs + s.timing.flightNs(), true)
                        : due)
                .toList());
    }

    private static boolean hasLanded(DiskState s, Due due, long nowNs) {
        return Objects.requireNonNull(s.workers.get(due.storage())).isOver() && nowNs >= due.fromNs();
    }

    /** Whether somebody waits for an operation on the worker that can be begun now. */
    static boolean isBeatOwed(DiskState s, WorkerState worker, long nowNs) {
        return !s.lastWrites.isEmpty()
                && s.lastWrites.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(due -> due.storage().equals(worker.id()) && due.fromNs() <= nowNs);
    }

    /** A storage that may still have to take writes of the VM, which is gone. */
    static Optional<StorageId> waitFor(DiskState s, VmId vm) {
        List<Due> dues = s.lastWrites.getOrDefault(vm, List.of());
        return dues.isEmpty() ? Optional.empty() : Optional.of(dues.get(0).storage());
    }

    /** Whether this host may hold a write that it has to end with its incarnation. */
    static boolean areHeld(DiskState s) {
        return !s.lastWrites.isEmpty() && s.lastWrites.keySet().stream().anyMatch(vm -> !s.replica.spares(vm));
    }

    /** Forgets the VMs whose last writes have landed; true when there was one. */
    static boolean takeLanded(DiskState s, long nowNs) {
        if (s.lastWrites.isEmpty()) {
            return false;
        }
        s.lastWrites.replaceAll((vm, dues) ->
                dues.stream().filter(due -> !hasLanded(s, due, nowNs)).toList());
        return s.lastWrites.values().removeIf(List::isEmpty);
    }
}
