package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.GuestStates.Qemu;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Raises an alert for the qemus that do not answer: their main thread makes no progress, although a command waits for
 * it or the kernel has halted it. A long command, such as the snapshot of a large guest, keeps that thread working.
 */
public final class Qemus {
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(14);

    /** In one look. It bounds the calls to libvirt on a host with many idle VMs. */
    private static final int ASKS_MAX = 3;

    /** A command that qemu does not answer keeps one of libvirt's twenty workers. */
    private static final int COMMANDS_MAX = 4;

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * Asks libvirt whether a command waits for this qemu.
     *
     * @param sendsCommand if none does, send one and wait for its answer
     */
    public record Ask(VmId vm, long id, boolean sendsCommand) {}

    private static final class Track {
        Qemu seen;
        boolean isStill;
        boolean hasJustGotCommand;
        long askedNs = Long.MIN_VALUE;
        long suspectedNs = NEVER;

        /** Another alert names the cause. */
        boolean isExplained;

        Track(Qemu seen) {
            this.seen = seen;
        }
    }

    private final HostId self;
    private final Jobs jobs;
    private final Map<VmId, Track> tracks = new TreeMap<>();
    private final Set<Ask> asking = new HashSet<>();

    Qemus(HostId self, Jobs jobs) {
        this.self = self;
        this.jobs = jobs;
    }

    /** Takes a look at all active VMs. The adapter gives the result of each returned question to {@link #answered}. */
    public List<Ask> observed(Map<VmId, Qemu> qemus, Predicate<VmId> hasDiskTrouble, long nowNs) {
        tracks.keySet().retainAll(qemus.keySet());
        jobs.stuck.clear();
        jobs.stuck.addAll(jobs.ignoringAbort);
        qemus.forEach((vm, seen) -> {
            Track track = tracks.get(vm);
            if (track == null || track.seen.id() != seen.id() || track.seen.progress() != seen.progress()) {
                tracks.put(vm, moved(track, seen));
                return;
            }
            track.seen = seen;
            track.isStill = true;
            track.suspectedNs = seen.isHalted() ? Math.min(track.suspectedNs, nowNs) : track.suspectedNs;
            track.isExplained = hasDiskTrouble.test(vm) || (track.isExplained && track.suspectedNs != NEVER);
            if (track.suspectedNs <= nowNs - STUCK_NS) {
                jobs.stuck.add(vm);
            }
        });
        return due(nowNs);
    }

    private static Track moved(@Nullable Track before, Qemu seen) {
        Track track = new Track(seen);
        track.askedNs = before == null ? track.askedNs : before.askedNs;
        return track;
    }

    /** Only libvirt's word counts. Our own command may also wait for libvirt, as behind a snapshot. */
    public void answered(Ask ask, boolean isAwaited, long nowNs) {
        asking.remove(ask);
        Track track = tracks.get(ask.vm);
        if (track != null && track.seen.id() == ask.id && track.isStill && !track.seen.isHalted()) {
            if (isAwaited) {
                track.suspectedNs = Math.min(track.suspectedNs, nowNs);
            } else if (!ask.sendsCommand) {
                track.suspectedNs = NEVER;
            }
        }
    }

    /** One for all VMs, because qemus that hang together have one cause. */
    public List<ActiveAlert> alerts() {
        Map<VmId, String> names = new TreeMap<>();
        tracks.forEach((vm, track) -> {
            if (jobs.stuck.contains(vm) && !track.isExplained) {
                names.put(vm, track.seen.name());
            }
        });
        String fault = jobs.ignoringAbort.containsAll(names.keySet())
                ? " does not end the aborted migration of "
                : " does not answer for ";
        String text = "qemu on " + self + fault + Phrases.agreeing(names.size(), "VM ", "VMs ")
                + Phrases.some(names.values().stream().sorted().toList());
        return names.isEmpty()
                ? List.of()
                : List.of(new ActiveAlert(
                        AlertCode.QEMU_UNRESPONSIVE, AlertSubject.of(self, List.copyOf(names.keySet())), text));
    }

    /** Idle VMs take turns, so one that was busy until now comes first. */
    private List<Ask> due(long nowNs) {
        List<Ask> asks = new ArrayList<>();
        for (Map.Entry<VmId, Track> next : tracks.entrySet().stream()
                .filter(one -> one.getValue().isStill && !one.getValue().seen.isHalted())
                .sorted(Comparator.<Map.Entry<VmId, Track>, Boolean>comparing(
                                one -> !isUrgent(one.getKey(), one.getValue()))
                        .thenComparingLong(one -> one.getValue().askedNs))
                .toList()) {
            Track track = next.getValue();
            boolean sendsCommand = track.suspectedNs == NEVER
                    && !hasCommand(next.getKey(), track)
                    && asking.stream().filter(Ask::sendsCommand).count() < COMMANDS_MAX;
            Ask ask = new Ask(next.getKey(), track.seen.id(), sendsCommand);
            if (asks.size() < ASKS_MAX && asking.add(ask)) {
                track.askedNs = nowNs;
                track.hasJustGotCommand = sendsCommand;
                asks.add(ask);
            }
        }
        return asks;
    }

    private boolean isUrgent(VmId vm, Track track) {
        return !jobs.stuck.contains(vm)
                && (track.suspectedNs != NEVER
                        || (track.hasJustGotCommand && hasCommand(vm, track))
                        || jobs.isMigrating(vm)
                        || jobs.asked.contains(vm));
    }

    private boolean hasCommand(VmId vm, Track track) {
        return asking.contains(new Ask(vm, track.seen.id(), true));
    }
}
