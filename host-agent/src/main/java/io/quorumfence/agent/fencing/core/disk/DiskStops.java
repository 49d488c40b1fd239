package io.quorumfence.agent.fencing.core.disk;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.DiskLook;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Stops the VMs that the disk watch has given up, and follows each until its last writes have ended and its disk works
 * here again (decision 0130). The lease goes on, and the restart rests on this host's report of the VM's absence.
 */
final class DiskStops {
    /** Names the storage of a disk that lies on no quorum storage. */
    private static final StorageId OWN_STORAGE = new StorageId("vm-disks");

    private static final long SETTLE_NS = 500 * Timing.MILLI;
    /** A request that has waited longer describes the past. */
    private static final long STALE_NS = 2_000 * Timing.MILLI;
    /** What was not verified gone is killed again. */
    private static final long AGAIN_NS = 30_000 * Timing.MILLI;

    /**
     * A VM that is stopped for its disk.
     *
     * @param path empty if the kernel cannot hold writes to it once the VM is gone
     * @param askedNs when the disk watch asked for the stop
     * @param killedNs when qf-fence-helper was last told to kill it
     * @param goneNs when it was seen to be gone
     * @param drained whether a read that began after that has returned, and with it all that the VM had written
     */
    record Stop(StorageId storage, String path, long askedNs, long killedNs, long goneNs, boolean drained) {
        boolean isGone() {
            return goneNs != Timing.NEVER;
        }

        Stop killedAt(long nowNs) {
            return new Stop(storage, path, askedNs, nowNs, goneNs, drained);
        }

        Stop goneAt(long nowNs) {
            return new Stop(storage, path, askedNs, killedNs, nowNs, false);
        }

        Stop asDrained() {
            return new Stop(storage, path, askedNs, killedNs, goneNs, true);
        }
    }

    private DiskStops() {}

    /** Why this host would not stop a VM for its disk now. Shadow mode is no reason, because it only reports. */
    static Optional<String> whyNot(DiskState s, boolean isIgnored, long nowNs) {
        if (!s.lease.lives(nowNs) || !s.replica.isRead()) {
            return Optional.of(
                    "this host has no lease or has not read the cell record, so no restart can be permitted");
        }
        if (s.lease.isOnHold(nowNs)) {
            return Optional.of("this host is on hold");
        }
        if (isIgnored) {
            return Optional.of("its class is ignore");
        }
        boolean isOn = s.policy.inForce().isEnforceable() || s.policy.inForce() == SelfFenceAction.SHADOW;
        return isOn ? Optional.empty() : Optional.of("self-fencing is off on this host");
    }

    static void lost(DiskState s, LocalObservation.DiskLost lost, long nowNs, Out out) {
        VmId vm = lost.vm();
        if (nowNs - lost.judgedNs() > STALE_NS
                || !s.inventory.runs(vm)
                || s.stops.containsKey(vm)
                || whyNot(s, s.replica.spares(vm), nowNs).isPresent()) {
            return;
        }
        String why = lost.better().equals(s.self())
                ? "its disk works again, but not for its qemu"
                : "its disk fails here, and host " + lost.better() + " can use it";
        if (s.policy.inForce() == SelfFenceAction.SHADOW) {
            out.event(new JournalEvent.WouldHave(s.self(), "stop VM " + vm, why));
            return;
        }
        StorageId storage = s.config.storages().stream()
                .filter(spec -> spec.holds(lost.path()))
                .map(StorageSpec::id)
                .findFirst()
                .orElse(OWN_STORAGE);
        out.event(new JournalEvent.StorageLossJudged(s.self(), storage, List.of(vm), "stopped here: " + why));
        s.stops.put(vm, new Stop(storage, lost.path(), lost.judgedNs(), Timing.NEVER, Timing.NEVER, false));
        out.command(LocalCommand.StoreBarrier.atOnce(vm));
    }

    /** A VM that is still there may be killed yet; once a kill is long over, it has survived. */
    static void back(DiskState s, VmId vm, long nowNs) {
        Stop stop = s.stops.get(vm);
        if (stop != null && (stop.isGone() ? stop.drained() : hasSurvived(s, vm, stop, nowNs))) {
            s.stops.remove(vm);
        }
    }

    private static boolean hasSurvived(DiskState s, VmId vm, Stop stop, long nowNs) {
        return s.inventory.runs(vm) && nowNs - Math.max(stop.killedNs(), stop.askedNs()) >= AGAIN_NS / 2;
    }

    /** Twice a second, so that the VMs of one storage share a run of qf-fence-helper. */
    static void progress(DiskState s, long nowNs, Out out) {
        if (s.stops.isEmpty() || nowNs - s.settledNs < SETTLE_NS) {
            return;
        }
        s.settledNs = nowNs;
        s.stops.entrySet().removeIf(entry -> isOvertaken(s, entry.getKey(), entry.getValue(), nowNs));
        Set<VmId> doomed = new TreeSet<>();
        for (Map.Entry<VmId, Stop> entry : List.copyOf(s.stops.entrySet())) {
            Stop stop = entry.getValue();
            // Without the stored barrier, the next agent would not wait for the VM's last writes.
            if (!stop.isGone() && nowNs - stop.killedNs() >= AGAIN_NS && s.barriers.contains(entry.getKey())) {
                doomed.add(entry.getKey());
            } else if (stop.isGone() && !stop.drained() && nowNs - stop.goneNs() > s.timing.flightNs()) {
                drain(s, entry.getKey(), stop, out);
            }
        }
        if (!doomed.isEmpty() && s.policy.inForce().isEnforceable()) {
            doomed.forEach(vm -> s.stops.computeIfPresent(vm, (id, stop) -> stop.killedAt(nowNs)));
            out.command(new LocalCommand.EndVms(s.nextId(), doomed));
        }
    }

    /** The kill was held up, and the disk may work again. A VM that has ended meanwhile is followed all the same. */
    private static boolean isOvertaken(DiskState s, VmId vm, Stop stop, long nowNs) {
        return stop.killedNs() == Timing.NEVER && nowNs - stop.askedNs() > 2 * STALE_NS && s.inventory.runs(vm);
    }

    /**
     * What the VM had handed to the fabric has landed by now, and what the kernel still holds returns before a later
     * read. A VM has one read at a time, because those that hang would pile up.
     */
    private static void drain(DiskState s, VmId vm, Stop stop, Out out) {
        if (stop.path().isEmpty()) {
            drained(s, vm, out);
        } else if (!s.looks.containsValue(vm)) {
            long number = s.nextId();
            s.looks.put(number, vm);
            out.command(new LocalCommand.LookAtDisk(number, stop.storage(), stop.path()));
        }
    }

    static void looked(DiskState s, EffectObservation.DiskLooked looked, Out out) {
        VmId vm = s.looks.remove(looked.look());
        if (vm != null && looked.result() != DiskLook.UNKNOWN) {
            drained(s, vm, out);
        }
    }

    private static void drained(DiskState s, VmId vm, Out out) {
        s.stops.computeIfPresent(vm, (id, stop) -> stop.asDrained());
        out.command(new LocalCommand.ListVms(s.nextId())); // peers shall hear at once that it is gone
    }

    static void ended(DiskState s, EffectObservation.VmsEnded done, Out out) {
        s.stops.values().stream()
                .findFirst()
                .ifPresent(stop -> out.event(new JournalEvent.VmsOfStorageEnded(
                        s.self(), stop.storage(), List.copyOf(new TreeSet<>(done.left())), done.detail())));
        out.command(new LocalCommand.ListVms(s.nextId()));
    }

    static void listed(DiskState s, LocalObservation.VmsListed listed, long nowNs) {
        for (Map.Entry<VmId, Stop> entry : List.copyOf(s.stops.entrySet())) {
            VmId vm = entry.getKey();
            if (entry.getValue().isGone() && s.inventory.runs(vm)) {
                s.stops.remove(vm);
                s.looks.values().remove(vm);
            } else if (!entry.getValue().isGone()
                    && listed.complete()
                    && !listed.inFlight()
                    && !s.inventory.lists(vm)) {
                s.stops.put(vm, entry.getValue().goneAt(nowNs));
            }
        }
    }

    /** Where a VM that ended here may still have writes under way: then this host does not say that it is gone. */
    static Optional<StorageId> mayStillWrite(DiskState s, VmId vm) {
        return LastWrites.waitFor(s, vm).or(() -> mayStoppedWrite(s, vm));
    }

    private static Optional<StorageId> mayStoppedWrite(DiskState s, VmId vm) {
        Stop known = s.stops.get(vm);
        if (known != null || !s.facts.barriers().contains(vm) || !s.barriers.contains(vm)) {
            return Optional.ofNullable(known).filter(stop -> !stop.drained()).map(Stop::storage);
        }
        // The previous agent may have stopped it for a storage that has not answered since. On mounts, the helper's
        // marker outlives that agent (decision 0193).
        return s.config.storages().stream()
                .filter(DiskStops::namesDisks)
                .map(StorageSpec::id)
                .filter(id -> Objects.requireNonNull(s.workers.get(id)).okEndNs() == Timing.NEVER)
                .findFirst();
    }

    private static boolean namesDisks(StorageSpec spec) {
        return spec.care().lostAfter().isPresent()
                && !spec.care().maintenance()
                && !spec.care().vmDisks().isEmpty();
    }

    /** VMs without a process that peers shall go on seeing here. */
    static List<VmId> stillWriting(DiskState s) {
        List<VmId> vms = mayWrite(s);
        return vms.isEmpty()
                ? vms
                : vms.stream().filter(vm -> !s.inventory.lists(vm)).toList();
    }

    static List<VmId> mayWrite(DiskState s) {
        return s.stops.isEmpty() && s.lastWrites.isEmpty() && s.facts.barriers().isEmpty()
                ? List.of()
                : Stream.of(s.stops.keySet(), s.barriers.vms(), s.lastWrites.keySet())
                        .flatMap(Set::stream)
                        .distinct()
                        .filter(vm -> mayStillWrite(s, vm).isPresent())
                        .toList();
    }

    /** Why a VM that was stopped here does not start here again. */
    static Optional<Refusal> barred(DiskState s, VmId vm) {
        return Optional.ofNullable(s.stops.get(vm))
                .map(stop -> new Refusal(HostRefusal.STORAGE_LOST, "one of its disks fails on host " + s.self()));
    }
}
