package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How far this agent believes each host's fence devices (rule 29). They earn trust by reporting a running host as on.
 * If they report off for an incarnation that is heard afterwards, they are distrusted until an operator clears that.
 * Both are kept on the local disk.
 */
final class DeviceTrust {
    /** How many suspicion times after an answer a sign of the host still belongs to it. */
    private static final int SOON = 5;

    private static final long FAILING = Long.MAX_VALUE / 2;

    /** @param beats by storage: the host's last beat that can be from before the answer */
    private record SaidOff(Incarnation incarnation, long sinceNs, Map<StorageId, LastBeat> beats) {}

    /**
     * @param readNs the end of the first read after the host's last write can have landed
     * @param seenNs when the beat was seen that the next read showed; empty until that read
     */
    private record LastBeat(long readNs, Optional<Long> seenNs) {}

    private final FencingContext s;
    private final HostSigns signs;

    private final Set<HostId> trusted = new TreeSet<>();
    private final Set<HostId> distrusted = new TreeSet<>();
    /** The incarnations of which a peer has said that it distrusts their devices. */
    private final Map<HostId, Incarnation> distrustedByPeer = new HashMap<>();

    private DeviceMemory stored = DeviceMemory.NONE;

    /** When the device said on, until the host is seen. */
    private final Map<HostId, Long> saidOnNs = new HashMap<>();

    private final Map<HostId, SaidOff> saidOff = new TreeMap<>();
    /** Devices that may have restarted: when they answered again, or {@link #FAILING}. */
    private final Map<HostId, Long> backNs = new HashMap<>();
    /** The last off of a device that had not just restarted. */
    private final Map<HostId, Long> steadyOffNs = new HashMap<>();

    DeviceTrust(FencingContext s, HostSigns signs) {
        this.s = s;
        this.signs = signs;
    }

    /** @param incarnation an incarnation that had joined before the device was asked; empty if none is known */
    void answered(HostId host, Optional<Incarnation> incarnation, PowerAnswer answer, long nowNs) {
        if (answer == PowerAnswer.ON) {
            saidOnNs.put(host, nowNs);
            backNs.remove(host);
            steadyOffNs.remove(host);
        } else if (answer == PowerAnswer.OFF) {
            saidOnNs.remove(host);
            incarnation.ifPresent(known -> watch(host, known, nowNs));
            noteOff(host, nowNs);
        } else if (answer == PowerAnswer.UNKNOWN
                && nowNs - steadyOffNs.getOrDefault(host, Timing.NEVER) > s.timing.selfNs()) {
            // A query that is dropped right after an off is no restart: neither BMC nor host boots that quickly.
            backNs.put(host, FAILING);
        }
    }

    private void noteOff(HostId host, long nowNs) {
        Long sinceNs = backNs.computeIfPresent(host, (any, before) -> Math.min(before, nowNs));
        if (sinceNs == null || nowNs - sinceNs >= settleNs()) {
            backNs.remove(host);
            steadyOffNs.put(host, nowNs);
        }
    }

    /** A later on changes nothing: power returns only with a new incarnation. */
    private void watch(HostId host, Incarnation incarnation, long nowNs) {
        SaidOff before = saidOff.get(host);
        if (!distrusted.contains(host)
                && (before == null || !before.incarnation().equals(incarnation))) {
            saidOff.put(host, new SaidOff(incarnation, nowNs, Map.of()));
        }
    }

    void progress(long nowNs, Out out) {
        if (!saidOnNs.isEmpty()) {
            earnTrust(nowNs, out);
        }
        if (!saidOff.isEmpty()) {
            catchLies(out);
        }
    }

    private void earnTrust(long nowNs, Out out) {
        long window = s.timing.suspectNs();
        saidOnNs.entrySet().removeIf(on -> nowNs - on.getValue() > SOON * window || isJudged(on.getKey()));
        saidOnNs.forEach((host, onNs) -> {
            if (signs.isSeenSince(host, onNs - window)) {
                trusted.add(host);
            }
        });
        store(out);
    }

    private void catchLies(Out out) {
        saidOff.entrySet()
                .removeIf(off -> signs.incarnation(off.getKey())
                        .filter(incarnation ->
                                incarnation.isLaterThan(off.getValue().incarnation()))
                        .isPresent());
        saidOff.replaceAll(this::withLastBeats);
        saidOff.forEach((host, off) -> {
            if (isContradicted(host, off) && distrusted.add(host)) {
                trusted.remove(host);
                out.event(new JournalEvent.DeviceDistrusted(host, off.incarnation()));
                store(out);
            }
        });
        saidOff.keySet().removeAll(distrusted);
    }

    /** A read that was stalled may show a beat that the host wrote long before it went off, and may miss its last. */
    private SaidOff withLastBeats(HostId host, SaidOff off) {
        SaidOff next = off;
        for (WorkerState worker : s.workers.all()) {
            LastBeat last = off.beats().get(worker.id());
            long readNs = worker.beatsReadNs();
            if (last == null && readNs > off.sinceNs() + statusGapNs(host)) {
                next = with(next, worker, new LastBeat(readNs, Optional.empty()));
            } else if (last != null && last.seenNs().isEmpty() && readNs > last.readNs()) {
                next = with(
                        next,
                        worker,
                        new LastBeat(readNs, Optional.of(HostSigns.seenNs(worker, host, off.incarnation()))));
            }
        }
        return next;
    }

    private static SaidOff with(SaidOff off, WorkerState worker, LastBeat last) {
        Map<StorageId, LastBeat> beats = new HashMap<>(off.beats());
        beats.put(worker.id(), last);
        return new SaidOff(off.incarnation(), off.sinceNs(), Map.copyOf(beats));
    }

    /**
     * Distrust needs an operator, so only signs count that cannot be older than the answer: a request that echoes a
     * later acknowledgement, and a beat that replaced the last one.
     */
    private boolean isContradicted(HostId host, SaidOff off) {
        long fromNs = off.sinceNs() + s.detector.suspectNs(host) + statusGapNs(host);
        if (signs.heard(host, off.incarnation())
                .filter(peer -> peer.lastSeenNs() > fromNs)
                .filter(peer -> peer.echoedNs() > off.sinceNs())
                .isPresent()) {
            return true;
        }
        return s.workers.all().stream()
                .anyMatch(worker -> Optional.ofNullable(off.beats().get(worker.id()))
                        .flatMap(LastBeat::seenNs)
                        .filter(lastNs -> HostSigns.seenNs(worker, host, off.incarnation()) > Math.max(fromNs, lastNs))
                        .isPresent());
    }

    /** How long a doubtful off must last: as long as it can without being slower than the watchdog's proof. */
    long settleNs() {
        return TakeoverTime.ns(s.config) - s.timing.suspectNs();
    }

    /** How long after a first off the host may still have power, or its writes may land. */
    long statusGapNs(HostId host) {
        return s.config.ladder().of(host).exactStatus() ? s.timing.flightNs() : s.timing.powerFlightNs();
    }

    // --- the disk, peers and the operator

    void loaded(DeviceMemory memory, Out out) {
        stored = stored.equals(DeviceMemory.NONE) ? memory : stored;
        distrusted.addAll(memory.distrusted());
        trusted.addAll(memory.trusted());
        trusted.removeAll(distrusted);
        store(out);
    }

    private void store(Out out) {
        if (!stored.trusted().equals(trusted) || !stored.distrusted().equals(distrusted)) {
            stored = new DeviceMemory(trusted, distrusted);
            out.command(new LocalCommand.StoreDeviceMemory(stored));
        }
    }

    /** Agents ask a device at different times, so a short lie may be known to only one of them. */
    void peerDistrusts(HostId host, Incarnation incarnation) {
        distrustedByPeer.put(host, incarnation);
    }

    /** The devices have to earn trust anew. True if this agent distrusted them. */
    boolean clear(HostId host, Out out) {
        distrustedByPeer.remove(host);
        saidOff.remove(host);
        boolean was = distrusted.remove(host);
        store(out);
        return was;
    }

    // --- queries

    /** Whether the devices have either earned trust or lost it. */
    boolean isJudged(HostId host) {
        return trusted.contains(host) || distrusted.contains(host);
    }

    boolean isDistrustedHere(HostId host) {
        return distrusted.contains(host);
    }

    /** Whether the devices must not be used at all. */
    boolean isWrong(HostId host) {
        Incarnation reported = distrustedByPeer.get(host);
        return distrusted.contains(host)
                || (reported != null && signs.incarnation(host).equals(Optional.of(reported)));
    }

    /** Whether their status is a proof without an off from this host. */
    boolean isBelieved(HostId host) {
        return trusted.contains(host) && !isWrong(host);
    }

    /** Whether they failed to answer, and have since neither reported on, nor off for {@link #settleNs}. */
    boolean mayHaveRestarted(HostId host) {
        return backNs.containsKey(host);
    }

    void addAlerts(List<StandingAlert> alerts) {
        distrusted.forEach(host -> alerts.add(new StandingAlert(
                AlertCode.POWER_DEVICE,
                host,
                "The fence device of " + host + " reported it as off while it was running, so power fencing skips "
                        + host + ". Check the device's address, plug and firmware, then run qf power trust " + host
                        + " --why TEXT.")));
    }
}
