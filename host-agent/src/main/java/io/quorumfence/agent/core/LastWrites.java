package io.quorumfence.agent.core;

import io.quorumfence.agent.core.PermitWork.AbsenceWait;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.command.LocalCommand;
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
 * by an operation of its lane that was begun after the end (decision 0193).
 */
final class LastWrites {
    /** What a storage that does not hang takes for an operation, with room for a busy one. */
    static final long QUICK_NS = 500 * Timing.MILLI;
    /** So long a question after the VM waits for storages; a gate waits for 2 s, and lists take a part of that. */
    static final long WAIT_NS = 1_100 * Timing.MILLI;

    /** In the place of the number of the list that a question waits for: it waits for a storage. */
    private static final long FOR_STORAGE = -1;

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
    static void described(AgentState s) {
        learn(s, running(s));
    }

    static void listed(AgentState s, boolean complete, long nowNs) {
        if (s.permits.traits.isEmpty() && s.permits.diskStorages.isEmpty()) {
            return;
        }
        Set<VmId> running = running(s);
        s.permits.lastWrites.keySet().removeIf(running::contains);
        Map<VmId, List<StorageId>> before = s.permits.diskStorages;
        learn(s, running.stream().filter(vm -> !before.containsKey(vm)).toList());
        if (Latch.stopsVms(s)) {
            return; // which of them the self-fence has ended it says afterwards
        }
        s.permits.endedHere.removeAll(running);
        // A list that was cut short ends nothing, and makes nobody forget who ran.
        if (complete) {
            left(s, running, nowNs);
        }
    }

    /**
     * The self-fence has found no VM any more. Those that it did not end itself, others ended, perhaps just before,
     * and no list has shown it yet.
     */
    static void stopped(AgentState s, long nowNs) {
        left(s, s.spared(), nowNs);
    }

    private static void left(AgentState s, Set<VmId> running, long nowNs) {
        if (running.containsAll(s.permits.diskStorages.keySet())) {
            return;
        }
        Map<VmId, List<StorageId>> left = new HashMap<>();
        s.permits.diskStorages.forEach((vm, storages) -> {
            if (running.contains(vm)) {
                left.put(vm, storages);
            } else {
                ended(s, vm, storages, nowNs);
            }
        });
        s.permits.diskStorages = left;
    }

    private static Set<VmId> running(AgentState s) {
        return s.vms.stream().filter(seen -> seen.pid() > 0).map(VmSeen::vm).collect(Collectors.toSet());
    }

    private static void learn(AgentState s, Collection<VmId> vms) {
        List<VmId> described =
                vms.stream().filter(s.permits.traits::containsKey).toList();
        if (!described.isEmpty()) {
            Map<VmId, List<StorageId>> known = new HashMap<>(s.permits.diskStorages);
            described.forEach(vm -> known.put(vm, storagesOf(s, Objects.requireNonNull(s.permits.traits.get(vm)))));
            s.permits.diskStorages = known;
        }
    }

    private static List<StorageId> storagesOf(AgentState s, VmTraits traits) {
        return s.config.storages().stream()
                .filter(spec -> traits.disks().stream().anyMatch(spec::holds))
                .map(StorageSpec::id)
                .toList();
    }

    private static void ended(AgentState s, VmId vm, List<StorageId> storages, long nowNs) {
        if (s.lost.ended.containsKey(vm) || s.permits.endedHere.contains(vm)) {
            return; // ended by this agent, which follows it there (decisions 0130 and 0193)
        }
        List<Due> dues = storages.stream()
                .map(id -> Objects.requireNonNull(s.lanes.get(id)))
                .filter(lane -> lane.open) // a shut one may stay so for days, and says nothing of the VM's disks
                .map(lane -> new Due(lane.id, Math.max(nowNs, lane.unsteadyNs + s.timing.flightNs()), false))
                .toList();
        if (!dues.isEmpty()) {
            s.permits.lastWrites.put(vm, dues);
        }
    }

    // --- what the storages show

    /** The lane's operation has ended just now. */
    static void finished(AgentState s, Lane lane, boolean ok, long nowNs) {
        if (!ok || lane.latencyNs >= QUICK_NS) {
            lane.unsteadyNs = nowNs;
        }
        if (!s.permits.lastWrites.isEmpty()) {
            s.permits.lastWrites.replaceAll((vm, dues) -> dues.stream()
                    .flatMap(due -> due.storage().equals(lane.id) ? left(s, lane, due, ok, nowNs) : Stream.of(due))
                    .toList());
        }
    }

    /**
     * What the kernel held back while the storage hung it sends when the storage answers, so behind an operation that
     * hung comes another one, begun T_flight later. That one may be slow: else a storage that always is would never do.
     */
    private static Stream<Due> left(AgentState s, Lane lane, Due due, boolean ok, long nowNs) {
        boolean quick = ok && lane.latencyNs < QUICK_NS;
        boolean silent = !ok || lane.latencyNs >= s.timing.suspectNs() + lane.slowRoundNs;
        boolean after = lane.opStartedNs >= due.fromNs();
        if (after && (quick || (due.answered() && !silent))) {
            return Stream.empty();
        }
        boolean anew = silent || (!quick && !due.answered());
        return Stream.of(anew ? new Due(due.storage(), nowNs + s.timing.flightNs(), ok) : due);
    }

    /** The lane has just shown that the storage answers, and shows nothing any more: what was held back lands now. */
    static void over(AgentState s, Lane lane, long nowNs) {
        s.permits.lastWrites.replaceAll((vm, dues) -> dues.stream()
                .map(due -> due.storage().equals(lane.id) ? new Due(lane.id, nowNs + s.timing.flightNs(), true) : due)
                .toList());
    }

    private static boolean hasLanded(AgentState s, Due due, long nowNs) {
        return Objects.requireNonNull(s.lanes.get(due.storage())).isOver && nowNs >= due.fromNs();
    }

    /** Whether somebody waits for an operation on the lane that can be begun now. */
    static boolean isBeatOwed(AgentState s, Lane lane, long nowNs) {
        return !s.permits.lastWrites.isEmpty()
                && s.permits.lastWrites.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(due -> due.storage().equals(lane.id) && due.fromNs() <= nowNs);
    }

    /** A storage that may still have to take writes of the VM, which is gone. */
    static Optional<StorageId> waitFor(AgentState s, VmId vm) {
        List<Due> dues = s.permits.lastWrites.getOrDefault(vm, List.of());
        return dues.isEmpty() ? Optional.empty() : Optional.of(dues.get(0).storage());
    }

    /** Whether this host may hold a write that it has to end with its life. */
    static boolean areHeld(AgentState s) {
        return !s.permits.lastWrites.isEmpty()
                && s.permits.lastWrites.keySet().stream().anyMatch(vm -> !s.spares(vm));
    }

    // --- who waits for them

    /** Whether the answer to a question after the VM is put off: a storage that does not hang answers in a moment. */
    static boolean putsOff(AgentState s, AbsenceWait wait, long nowNs) {
        boolean waits = isAwaited(s, wait, nowNs);
        if (waits) {
            s.permits.absences.put(wait.reply(), wait.asking(FOR_STORAGE));
        }
        return waits;
    }

    private static boolean isAwaited(AgentState s, AbsenceWait wait, long nowNs) {
        return nowNs - wait.sinceNs() < WAIT_NS
                && !s.lists(wait.vm())
                && waitFor(s, wait.vm()).isPresent();
    }

    /** With the last writes of a VM landed, a new list answers who asked, ends its permit and tells siblings. */
    static void tell(AgentState s, long nowNs, Out out) {
        if (!s.permits.lastWrites.isEmpty()) {
            s.permits.lastWrites.replaceAll((vm, dues) ->
                    dues.stream().filter(due -> !hasLanded(s, due, nowNs)).toList());
        }
        boolean landed =
                !s.permits.lastWrites.isEmpty() && s.permits.lastWrites.values().removeIf(List::isEmpty);
        List<AbsenceWait> due = s.permits.absences.isEmpty()
                ? List.of()
                : s.permits.absences.values().stream()
                        .filter(wait -> wait.question() == FOR_STORAGE && !isAwaited(s, wait, nowNs))
                        .toList();
        if (landed || !due.isEmpty()) {
            long question = s.nextId();
            due.forEach(wait -> s.permits.absences.put(wait.reply(), wait.asking(question)));
            out.command(new LocalCommand.ListVms(question));
        }
    }
}
