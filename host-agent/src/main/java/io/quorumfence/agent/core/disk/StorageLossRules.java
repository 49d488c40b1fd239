package io.quorumfence.agent.core.disk;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.disk.LostStorages.Ended;
import io.quorumfence.agent.core.disk.LostStorages.Look;
import io.quorumfence.agent.core.disk.LostStorages.Loss;
import io.quorumfence.agent.core.disk.LostStorages.Watched;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.model.DiskLook;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A host that is well seen and has lost one storage ends exactly the VMs that have a disk there, so that they may start
 * where the storage answers (decision 0130). It is no end of a lease: nothing was promised of it, and what it proves is
 * this host's word about single VMs. So whatever is in doubt leaves a VM alone.
 */
final class StorageLossRules {
    /** How often siblings and disks are asked; an answer counts for twice as long. */
    static final long ROUND_NS = 3_000 * Timing.MILLI;

    private static final long SETTLE_NS = 500 * Timing.MILLI;
    /** What was not verified gone is killed again. */
    private static final long AGAIN_NS = 30_000 * Timing.MILLI;

    private StorageLossRules() {}

    static void progress(DiskState s, long nowNs, Out out) {
        for (Watched watched : s.lost.watched) {
            StorageId id = watched.spec().id();
            List<VmId> there = isLost(s, watched, nowNs) ? vmsOn(s, watched) : List.of();
            if (there.isEmpty()) {
                s.lost.losses.remove(id);
                continue;
            }
            Loss loss = s.lost.losses.computeIfAbsent(id, key -> new Loss(nowNs));
            ask(s, watched, loss, there, nowNs, out);
            judge(s, watched, loss, there, nowNs, out);
        }
        settle(s, nowNs, out);
    }

    /**
     * One that never answered this process is not in use here yet, as far as it knows. A process that was paused has
     * not watched it meanwhile: its silence is counted anew.
     */
    private static boolean isLost(DiskState s, Watched watched, long nowNs) {
        Lane lane = s.lanes.get(watched.spec().id());
        return lane != null
                && lane.okEndNs() != Timing.NEVER
                && nowNs - Math.max(lane.okEndNs(), s.local.awakeSinceNs()) > watched.lostNs()
                && s.lease.lives(nowNs)
                && s.replica.isRead()
                && (s.policy.inForce().isEnforceable() || s.policy.inForce() == SelfFenceAction.SHADOW);
    }

    private static List<VmId> vmsOn(DiskState s, Watched watched) {
        return s.inventory.vms().stream()
                .filter(seen -> seen.pid() > 0 && !s.lost.ended.containsKey(seen.vm()))
                .map(VmSeen::vm)
                .filter(vm -> !s.replica.spares(vm) && diskOn(s, watched, vm).isPresent())
                .toList();
    }

    private static Optional<String> diskOn(DiskState s, Watched watched, VmId vm) {
        VmTraits traits = s.inventory.traits().get(vm);
        return traits == null
                ? Optional.empty()
                : traits.disks().stream().filter(watched.spec()::holds).findFirst();
    }

    private static void ask(DiskState s, Watched watched, Loss loss, List<VmId> there, long nowNs, Out out) {
        if (nowNs - loss.askedNs < ROUND_NS) {
            return;
        }
        loss.askedNs = nowNs;
        loss.work = s.nextId();
        StorageId id = watched.spec().id();
        s.peers.hosts().forEach(peer -> out.command(new PeerCommand.AskStorage(peer, loss.work, id)));
        there.forEach(vm -> look(s, id, vm, diskOn(s, watched, vm).orElseThrow(), nowNs, out));
    }

    /** One at a time for a VM: what hangs in the kernel would pile up. */
    private static void look(DiskState s, StorageId id, VmId vm, String disk, long nowNs, Out out) {
        if (s.lost.looks.values().stream().noneMatch(look -> look.vm().equals(vm))) {
            long number = s.nextId();
            s.lost.looks.put(number, new Look(id, vm, nowNs));
            out.command(new LocalCommand.LookAtDisk(number, id, disk));
        }
    }

    private static void judge(DiskState s, Watched watched, Loss loss, List<VmId> there, long nowNs, Out out) {
        List<VmId> dead =
                there.stream().filter(vm -> isFresh(loss.dead.get(vm), nowNs)).toList();
        List<VmId> doomed = dead.stream().filter(vm -> canRelease(s, vm, nowNs)).toList();
        boolean quiet = nowNs < s.lost.quietUntilNs.getOrDefault(watched.spec().id(), Timing.NEVER);
        if (isUsableElsewhere(s, loss, nowNs) && !doomed.isEmpty() && !quiet) {
            s.lost.quietUntilNs.put(watched.spec().id(), nowNs + watched.lostNs());
            end(s, watched, doomed, nowNs, out);
        } else if (nowNs - loss.sinceNs > ROUND_NS) {
            String why = !isUsableElsewhere(s, loss, nowNs)
                    ? "fewer than half of the hosts say that they can use it"
                    : dead.isEmpty()
                            ? "their disks hang or can be read, and only what fails can be given up"
                            : doomed.isEmpty()
                                    ? "this host cannot end its claims on them without a majority of the storages"
                                    : "others were ended for it just now";
            tell(s, watched, loss, there, "left alone: " + why, out);
        }
    }

    private static void tell(DiskState s, Watched watched, Loss loss, List<VmId> vms, String verdict, Out out) {
        if (!verdict.equals(loss.verdict) || !vms.equals(loss.vms)) {
            loss.verdict = verdict;
            loss.vms = vms;
            out.event(
                    new JournalEvent.StorageLossJudged(s.self(), watched.spec().id(), vms, verdict));
        }
    }

    private static boolean isFresh(@Nullable Long sinceNs, long nowNs) {
        return sinceNs != null && nowNs - sinceNs < 2 * ROUND_NS;
    }

    /** What most hosts have lost is no matter of one host's way to it, and nobody acts (I6). */
    private static boolean isUsableElsewhere(DiskState s, Loss loss, long nowNs) {
        CellRecord record = s.record().orElseThrow();
        List<HostId> counted = record.members().stream()
                .filter(host -> !record.gone().contains(host))
                .toList();
        long able = counted.stream()
                .filter(host -> isFresh(loss.usable.get(host), nowNs))
                .count();
        return able > 0 && able >= Quorum.blocking(counted.size());
    }

    /** A VM whose claim this host cannot end in the record would be stopped for nothing. */
    private static boolean canRelease(DiskState s, VmId vm, long nowNs) {
        long answering = s.lanes.all().stream()
                .filter(lane -> isAnswering(s, lane, nowNs))
                .count();
        return answering >= Quorum.majority(s.lanes.size())
                || s.replica.ownRedeemed().stream()
                        .noneMatch(permit -> permit.vm().equals(vm));
    }

    private static boolean isAnswering(DiskState s, Lane lane, long nowNs) {
        return lane.isOpen() && nowNs - lane.okEndNs() <= s.timing.suspectNs() + lane.slowRoundNs();
    }

    private static void end(DiskState s, Watched watched, List<VmId> doomed, long nowNs, Out out) {
        StorageId id = watched.spec().id();
        if (s.policy.inForce() == SelfFenceAction.SHADOW) {
            out.event(new JournalEvent.WouldHave(s.self(), "end " + doomed, "storage " + id + " is lost to it alone"));
            return;
        }
        long work = s.nextId();
        out.event(new JournalEvent.StorageLossJudged(s.self(), id, doomed, "ended here, to start elsewhere"));
        for (VmId vm : doomed) {
            String disk = diskOn(s, watched, vm).orElseThrow();
            s.lost.ended.put(vm, new Ended(id, disk, work, Timing.NEVER, false));
            out.command(new LocalCommand.StoreBarrier(vm));
        }
        s.lost.againNs = nowNs + AGAIN_NS;
        out.command(new LocalCommand.EndVms(work, new TreeSet<>(doomed)));
    }

    /** Follows what was ended here, until its storage answers again and it may start here as well. */
    private static void settle(DiskState s, long nowNs, Out out) {
        if (s.lost.ended.isEmpty() || nowNs - s.lost.settledNs < SETTLE_NS) {
            return;
        }
        s.lost.settledNs = nowNs;
        s.lost.ended.entrySet().removeIf(entry -> isBack(s, entry.getKey(), entry.getValue(), nowNs));
        s.lost.ended.forEach((vm, ended) -> {
            // What the VM had handed to the fabric has landed by then, and what its host's kernel still holds comes
            // back before a read that was begun after it.
            if (ended.isGone() && !ended.drained() && nowNs - ended.goneNs() > s.timing.flightNs()) {
                look(s, ended.storage(), vm, ended.disk(), nowNs, out);
            }
        });
        if (nowNs >= s.lost.againNs && s.policy.inForce().isEnforceable()) {
            s.lost.againNs = nowNs + AGAIN_NS;
            for (Watched watched : s.lost.watched) {
                List<VmId> left = endedOf(s, watched.spec().id(), false);
                if (!left.isEmpty()) {
                    long work = Objects.requireNonNull(s.lost.ended.get(left.get(0)))
                            .work();
                    out.command(new LocalCommand.EndVms(work, new TreeSet<>(left)));
                }
            }
        }
    }

    /** A VM that is still there may be killed yet, after this answer; once a kill is long over it has survived. */
    private static boolean isBack(DiskState s, VmId vm, Ended ended, long nowNs) {
        Lane lane = s.lanes.get(ended.storage());
        boolean over = ended.isGone() ? ended.drained() : s.inventory.runs(vm) && nowNs >= s.lost.againNs;
        return lane != null && isAnswering(s, lane, nowNs) && over;
    }

    // --- what comes in

    static void asked(DiskState s, RequestObservation.StorageAsked asked, long nowNs, Out out) {
        Lane lane = s.lanes.get(asked.storage());
        boolean usable = lane != null && s.lease.lives(nowNs) && isAnswering(s, lane, nowNs);
        out.command(new ReplyCommand.ReplyStorage(asked.reply(), usable));
    }

    static void said(DiskState s, PeerObservation.StorageSaid said, long nowNs) {
        Loss loss = s.lost.losses.get(said.storage());
        if (loss == null || loss.work != said.work()) {
            return;
        }
        if (said.usable()) {
            loss.usable.put(said.peer(), nowNs);
        } else {
            loss.usable.remove(said.peer());
        }
    }

    static void looked(DiskState s, EffectObservation.DiskLooked looked, long nowNs, Out out) {
        Look look = s.lost.looks.remove(looked.look());
        if (look == null) {
            return;
        }
        Ended ended = s.lost.ended.get(look.vm());
        boolean told = looked.result() != DiskLook.UNKNOWN;
        if (told && ended != null && ended.isGone() && look.begunNs() > ended.goneNs()) {
            s.lost.ended.put(look.vm(), ended.asDrained());
            out.command(new LocalCommand.ListVms(s.nextId())); // siblings shall hear at once that it is gone
        }
        Loss loss = s.lost.losses.get(look.storage());
        if (loss != null && looked.result() == DiskLook.LOST) {
            loss.dead.put(look.vm(), nowNs);
        } else if (loss != null) {
            loss.dead.remove(look.vm());
        }
    }

    static void ended(DiskState s, EffectObservation.VmsEnded done, Out out) {
        s.lost.ended.values().stream()
                .filter(ended -> ended.work() == done.work())
                .findFirst()
                .ifPresent(ended -> out.event(new JournalEvent.VmsOfStorageEnded(
                        s.self(), ended.storage(), new ArrayList<>(new TreeSet<>(done.left())), done.detail())));
        out.command(new LocalCommand.ListVms(s.nextId()));
    }

    static void listed(DiskState s, LocalObservation.VmsListed listed, long nowNs) {
        for (Map.Entry<VmId, Ended> entry : List.copyOf(s.lost.ended.entrySet())) {
            VmId vm = entry.getKey();
            if (entry.getValue().isGone() && s.inventory.runs(vm)) {
                s.lost.ended.remove(vm);
            } else if (!entry.getValue().isGone()
                    && listed.complete()
                    && !listed.inFlight()
                    && !s.inventory.lists(vm)) {
                s.lost.ended.put(vm, entry.getValue().goneAt(nowNs));
            }
        }
    }

    // --- what follows for others

    /** Where a VM that ended here may still have writes under way: then this host does not say that it is gone. */
    static Optional<StorageId> mayStillWrite(DiskState s, VmId vm) {
        return LastWrites.waitFor(s, vm).or(() -> mayEndedWrite(s, vm));
    }

    private static Optional<StorageId> mayEndedWrite(DiskState s, VmId vm) {
        Ended known = s.lost.ended.get(vm);
        if (known != null || !s.facts.barriers().contains(vm) || !s.barriers.contains(vm)) {
            return Optional.ofNullable(known).filter(ended -> !ended.drained()).map(Ended::storage);
        }
        // Perhaps this process's predecessor ended it, for a storage that has not answered since.
        return s.lost.watched.stream()
                .map(watched -> watched.spec().id())
                .filter(id -> Objects.requireNonNull(s.lanes.get(id)).okEndNs() == Timing.NEVER)
                .findFirst();
    }

    /** VMs without a process that siblings shall go on seeing here. */
    static List<VmId> stillWriting(DiskState s) {
        return s.lost.watched.isEmpty() && s.lastWrites.isEmpty()
                ? List.of()
                : Stream.of(s.lost.ended.keySet(), s.barriers.vms(), s.lastWrites.keySet())
                        .flatMap(Set::stream)
                        .distinct()
                        .filter(vm ->
                                !s.inventory.lists(vm) && mayStillWrite(s, vm).isPresent())
                        .toList();
    }

    /** Why a VM that was ended here does not start here again. */
    static Optional<Refusal> barred(DiskState s, VmId vm) {
        return Optional.ofNullable(s.lost.ended.get(vm))
                .map(ended -> new Refusal(
                        "storage-lost",
                        "it has a disk on storage " + ended.storage() + ", which is lost to host " + s.self()));
    }

    static List<VmId> endedOf(DiskState s, StorageId id, boolean gone) {
        return s.lost.ended.entrySet().stream()
                .filter(entry -> entry.getValue().storage().equals(id)
                        && entry.getValue().isGone() == gone)
                .map(Map.Entry::getKey)
                .toList();
    }
}
