package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds guest writes that stay pending, on any storage. It alerts, and it can keep {@link ResetRule} from acting.
 *
 * <p>libvirt counts only completed writes, so a disk that hangs looks idle. Two signs raise a suspicion: qemu reports
 * the first write after each look as it is submitted, and a guest that wrote steadily stops. The disk's virtio queues
 * then show whether a request is in flight. An idle disk costs no call. One thread at a time.
 */
public final class PendingWrites {
    private static final long LOOK_NS = 10 * Reads.SECOND;
    private static final long SOON_NS = 2 * Reads.SECOND;

    /** Without queues to ask, a discard or qemu's own metadata could pass for the guest's write. */
    private static final long UNCONFIRMED_NS = 30 * Reads.SECOND;

    /** A guest that has submitted no write for so long after its start is taken to be idle. */
    private static final long BOOT_NS = 30 * Reads.SECOND;

    /** A steady writer has completed so many writes between any two of so many looks. */
    private static final int STEADY_WRITES = 10;

    private static final int STEADY = 3;

    /** One disk in one run of a VM. */
    public record Disk(VmId vm, long run, String target) {}

    /** What the caller does next with a disk. */
    public enum Step {
        NOTHING,
        /** Ask qemu to report the next write, and call {@link #armed} if it will. */
        ARM,
        /** Read the queues, and call {@link #queued}. */
        ASK_QUEUES
    }

    private static final class State {
        final long listedNs;
        RunningVm vm;
        long lookedNs = Timing.NEVER;
        long completed = -1;
        long changedNs = Timing.NEVER;
        int busyLooks;
        boolean wasBusy;
        boolean isArmed;

        /** Since when a write that has not completed is known. */
        long submittedNs = Timing.NEVER;

        boolean hasTried;
        boolean hasFailed;
        Set<String> queues = Set.of();
        boolean isPending;

        State(RunningVm vm, long nowNs) {
            this.vm = vm;
            listedNs = nowNs;
        }

        void clear() {
            submittedNs = Timing.NEVER;
            queues = Set.of();
            isPending = false;
        }
    }

    private final Map<Disk, State> disks = new LinkedHashMap<>();

    private Set<VmId> doubted = Set.of();

    /** While the agent's own reads of their disks hang, a write may be stuck that neither sign has shown. */
    public void doubt(Set<VmId> vms) {
        doubted = vms;
    }

    public void listed(List<RunningVm> vms, long nowNs) {
        Set<Disk> present = new HashSet<>();
        for (RunningVm vm : vms) {
            vm.disks().stream()
                    .filter(RunningVm.Disk::isWritten)
                    .map(disk -> new Disk(vm.vm(), vm.run(), disk.target()))
                    .forEach(disk -> {
                        present.add(disk);
                        disks.computeIfAbsent(disk, any -> new State(vm, nowNs)).vm = vm;
                    });
        }
        disks.keySet().retainAll(present);
    }

    /** qemu has begun a write, and reports no further one until it is armed again. */
    public void submitted(VmId vm, String target, long nowNs) {
        of(vm, target).forEach(state -> {
            state.isArmed = false;
            state.hasTried = true;
            state.submittedNs = state.submittedNs == Timing.NEVER ? nowNs : state.submittedNs;
        });
    }

    public void failed(VmId vm, String target) {
        of(vm, target).forEach(state -> state.hasFailed = true);
    }

    /** Reports of writes may have been lost. */
    public void reconnected() {
        disks.values().forEach(state -> state.isArmed = false);
    }

    private Stream<State> of(VmId vm, String target) {
        return disks.entrySet().stream()
                .filter(disk ->
                        disk.getKey().vm().equals(vm) && disk.getKey().target().equals(target))
                .map(Map.Entry::getValue);
    }

    /** The disks whose completed writes the caller shall now read, and pass to {@link #counted}. */
    public List<Disk> due(long nowNs) {
        List<Disk> due = new ArrayList<>();
        disks.forEach((disk, state) -> {
            boolean isSoon = (!state.queues.isEmpty() && !state.isPending)
                    || awaitsFirstWrite(state, nowNs)
                    || (state.isPending && state.completed == 0);
            boolean isIdle = state.isArmed && state.busyLooks < STEADY && state.queues.isEmpty() && !state.isPending;
            if (state.vm.pause() != RunningVm.Pause.NONE) {
                state.clear();
                state.busyLooks = 0;
            } else if ((!isIdle || doubted.contains(disk.vm()))
                    && nowNs - state.lookedNs >= (isSoon ? SOON_NS : LOOK_NS)) {
                state.lookedNs = nowNs;
                due.add(disk);
            }
        });
        return due;
    }

    /** The count precedes the arming, so a write that is reported afterwards must change it. */
    public Step counted(Disk disk, long completed, long nowNs) {
        State state = disks.get(disk);
        if (state == null) {
            return Step.NOTHING;
        }
        if (completed != state.completed) {
            boolean isRecent = nowNs - state.changedNs < 2 * LOOK_NS;
            boolean isBusy = isRecent && completed - state.completed >= STEADY_WRITES;
            // A hang cuts the last interval short.
            int kept = isRecent && state.wasBusy ? state.busyLooks : 0;
            state.busyLooks = isBusy ? Math.min(STEADY, kept + 1) : kept;
            state.wasBusy = isBusy;
            state.changedNs = nowNs;
            state.completed = completed;
            state.clear();
            return Step.ARM;
        }
        if (state.submittedNs != Timing.NEVER) {
            return nowNs - state.submittedNs >= LOOK_NS - SOON_NS ? Step.ASK_QUEUES : Step.NOTHING;
        }
        if (state.busyLooks >= STEADY || doubted.contains(disk.vm())) {
            return Step.ASK_QUEUES;
        }
        state.busyLooks = 0;
        return state.isArmed ? Step.NOTHING : Step.ARM;
    }

    /** Call it before the order to qemu, whose report can overtake the answer, and again if that order fails. */
    public void armed(Disk disk, boolean isArmed) {
        Optional.ofNullable(disks.get(disk)).ifPresent(state -> state.isArmed = isArmed);
    }

    /**
     * Two looks in a row must find requests in flight. Reads and a controller's other disks share the queues, so
     * without a report of a write, one queue must also have stood still.
     *
     * @param busy for each queue with requests in flight, its number and position; empty if qemu does not tell
     */
    public void queued(Disk disk, Optional<Set<String>> busy, long nowNs) {
        State state = disks.get(disk);
        if (state == null) {
            return;
        }
        boolean isSubmitted = state.submittedNs != Timing.NEVER;
        Set<String> queues = busy.orElse(Set.of());
        if (busy.isEmpty() && isSubmitted) {
            state.isPending = nowNs - state.submittedNs >= UNCONFIRMED_NS;
        } else if (!queues.isEmpty()
                && (state.queues.isEmpty()
                        || isSubmitted
                        || state.isPending
                        || !Collections.disjoint(queues, state.queues))) {
            state.isPending = !state.queues.isEmpty();
            state.queues = queues;
        } else {
            state.clear();
            state.busyLooks = 0;
        }
    }

    private static boolean awaitsFirstWrite(State state, long nowNs) {
        return state.completed <= 0 && nowNs - state.listedNs < BOOT_NS;
    }

    /** The VMs that have just started, and of which it is too early to tell whether they can write. */
    public Set<VmId> awaitingWrite(long nowNs) {
        Set<VmId> silent = new HashSet<>();
        Set<VmId> settled = new HashSet<>();
        Set<VmId> awaiting = new HashSet<>();
        disks.forEach((disk, state) -> {
            (awaitsFirstWrite(state, nowNs) ? silent : settled).add(disk.vm());
            if (state.completed <= 0
                    && state.submittedNs != Timing.NEVER
                    && nowNs - state.listedNs < BOOT_NS + 2 * UNCONFIRMED_NS) {
                awaiting.add(disk.vm());
            }
        });
        silent.removeAll(settled);
        awaiting.addAll(silent);
        return awaiting;
    }

    public DiskInput.Writes summary() {
        return new DiskInput.Writes(disks.entrySet().stream()
                .map(disk -> new DiskInput.Counter(
                        disk.getKey().vm(),
                        disk.getKey().target(),
                        disk.getValue().isPending,
                        disk.getValue().changedNs))
                .toList());
    }

    /** A guest may give up after its first errors, so that alert stands until a write succeeds. */
    public List<DiskAlert> alerts() {
        List<DiskAlert> alerts = new ArrayList<>();
        disks.forEach((disk, state) -> {
            boolean hasOnlyFailed = state.completed == 0 && state.hasTried && state.hasFailed;
            if (hasOnlyFailed || state.isPending) {
                String name = state.vm.name();
                alerts.add(new DiskAlert(
                        hasOnlyFailed ? AlertCode.VM_DISK_FAILED : AlertCode.VM_DISK_HANGS,
                        disk.vm(),
                        name,
                        disk.target(),
                        "Disk " + disk.target() + " of VM " + name
                                + (hasOnlyFailed
                                        ? " has failed every write since the VM started."
                                        : " has had writes pending for more than " + LOOK_NS / Reads.SECOND + " s.")));
            }
        });
        return alerts;
    }
}
