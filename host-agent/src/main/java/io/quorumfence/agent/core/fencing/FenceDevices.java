package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.network.PeerView;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.Sighting;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.EffectObservation.PowerLooked;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What status queries outside a claim show about the fence devices. A device that reports off for an incarnation that
 * is heard afterwards belongs to another host, and is not used until it reports on. A device that never reported on
 * for a running host is trusted only after an off that this host sent.
 */
final class FenceDevices {
    /** @param lastBeatNs by storage: when this host read the last beat that can be from before the answer */
    private record SaidOff(Incarnation life, long sinceNs, Map<StorageId, Long> lastBeatNs) {}

    /**
     * The life is that of when it was asked: an answer may be of any moment since then.
     *
     * @param endNs when it was answered, or else when it times out
     */
    private record Look(long number, Incarnation life, long askedNs, long offNs, long endNs) {}

    /** A controller has few sessions: so many hosts ask at once: those that follow in the configuration. */
    private static final int LOOKERS_MAX = 4;

    /** How many suspicion times after an answer a sign of the host still belongs to it. */
    private static final int SOON = 5;

    /** When the device said on, until the host is seen. */
    private final Map<HostId, Long> saidOnNs = new HashMap<>();

    private final Set<HostId> saidOn = new HashSet<>();
    private final Map<HostId, SaidOff> saidOff = new HashMap<>();
    private final Set<HostId> wrong = new HashSet<>();
    /** What this host asked because another one fell silent. */
    private final Map<HostId, Look> silent = new HashMap<>();

    /** By host: what its devices lacked at the last check; empty when nothing. */
    private final Map<HostId, String> trouble = new TreeMap<>();

    private final FencingContext s;

    FenceDevices(FencingContext s) {
        this.s = s;
    }

    void copyFrom(FenceDevices from) {
        saidOnNs.putAll(from.saidOnNs);
        saidOn.addAll(from.saidOn);
        saidOff.putAll(from.saidOff);
        wrong.addAll(from.wrong);
        silent.putAll(from.silent);
        trouble.putAll(from.trouble);
    }

    void checked(PowerChecked checked, long nowNs) {
        // A busy BMC drops a query now and then, so a device that worked must fail twice in a row.
        if (checked.ok() || !trouble.remove(checked.host(), "")) {
            trouble.put(checked.host(), checked.ok() ? "" : checked.detail());
        }
        if (checked.answer() == PowerAnswer.ON) {
            saidOnNs.put(checked.host(), nowNs);
            heardOn(checked.host());
        } else if (checked.answer() == PowerAnswer.OFF) {
            life(checked.host()).ifPresent(life -> heardOff(checked.host(), life, nowNs));
        }
    }

    private void heardOff(HostId host, Incarnation life, long nowNs) {
        saidOnNs.remove(host);
        SaidOff before = saidOff.get(host);
        if (before == null || !before.life().equals(life)) {
            saidOff.put(host, new SaidOff(life, nowNs, Map.of()));
        }
    }

    /** Later by a suspicion time: what was on its way when the power went is no contradiction. */
    void progress(long nowNs) {
        if (saidOnNs.isEmpty() && saidOff.isEmpty()) {
            return;
        }
        long window = s.timing.suspectNs();
        saidOnNs.values().removeIf(onNs -> nowNs - onNs > SOON * window);
        saidOnNs.forEach((host, onNs) -> {
            if (!saidOn.contains(host) && isSeenSince(host, onNs - window)) {
                saidOn.add(host);
            }
        });
        saidOff.replaceAll(this::withLastBeats);
        saidOff.forEach((host, off) -> {
            if (isContradicted(host, off)) {
                wrong.add(host);
            }
        });
    }

    /**
     * A host that has been silent on both planes for half a suspicion time is looked at, once in a silence: asking
     * touches nothing, and of a host without power the flight time then runs while it becomes a suspect and is claimed.
     */
    void lookAtSilent(long nowNs, Out out) {
        if (s.config.ladder().hosts().isEmpty() || s.config.reaction().shadow() || !s.lease.lives(nowNs)) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        for (PeerView peer : s.peers.all()) {
            HostId host = peer.host();
            FenceLadder.Rungs rungs = s.config.ladder().of(host);
            boolean quiet = nowNs - peer.lastSignNs() >= s.timing.suspectNs() / 2;
            if (!quiet || !rungs.powered() || !rungs.power().after().isZero() || !isNear(host, record)) {
                continue;
            }
            HostEntry entry = record.hosts().get(host);
            if (entry == null || entry.gone()) {
                continue;
            }
            long silentNs = Math.min(
                    s.detector.networkAge(host, nowNs), s.detector.storageAge(host, entry.incarnation(), nowNs));
            Look last = silent.get(host);
            boolean asked = last != null && nowNs - last.askedNs() <= silentNs;
            if (silentNs >= s.detector.suspectNs(host) / 2 && !asked) {
                long endNs = nowNs + s.config.ladder().powerTimeout().toNanos();
                Look look = new Look(s.nextId(), entry.incarnation(), nowNs, Timing.NEVER, endNs);
                silent.put(host, look);
                out.command(new LocalCommand.LookAtPower(host, look.number()));
            }
        }
    }

    /** Only the device can help against this suspect, so it is asked a suspicion time after its last answer. */
    void lookAgain(HostId host, long nowNs) {
        Look last = silent.get(host);
        if (last != null
                && !reportedOffLately(host, last.life(), nowNs)
                && nowNs - last.endNs() >= s.timing.suspectNs()) {
            silent.remove(host);
        }
    }

    /** Hosts that are fenced, shut down or without an agent ask nothing, and leave their turn to the next. */
    private boolean isNear(HostId host, CellRecord record) {
        List<HostId> hosts = s.context.hosts();
        int after = Math.floorMod(hosts.indexOf(s.self()) - hosts.indexOf(host), hosts.size());
        return after <= LOOKERS_MAX
                || IntStream.range(1, after)
                                .mapToObj(step -> hosts.get((hosts.indexOf(host) + step) % hosts.size()))
                                .flatMap(other -> record.host(other).stream())
                                .filter(entry -> !record.isOver(entry) && !s.detector.hasNoAgent(entry.host()))
                                .limit(LOOKERS_MAX)
                                .count()
                        < LOOKERS_MAX;
    }

    void looked(PowerLooked looked, long nowNs) {
        Look look = silent.get(looked.host());
        if (looked.answer() == PowerAnswer.ON) {
            heardOn(looked.host());
        }
        if (look != null && look.number() == looked.look()) {
            boolean off = looked.answer() == PowerAnswer.OFF;
            if (off) {
                heardOff(looked.host(), look.life(), nowNs);
            }
            silent.put(
                    looked.host(),
                    new Look(look.number(), look.life(), look.askedNs(), off ? nowNs : Timing.NEVER, nowNs));
        }
    }

    /** Since when a device is known to say off of this very life, of which there was no sign since it was asked. */
    OptionalLong offSince(HostId host, Incarnation life) {
        Look look = silent.get(host);
        if (look == null || look.offNs() == Timing.NEVER || !look.life().equals(life)) {
            return OptionalLong.empty();
        }
        return signNs(host, life) <= look.askedNs() ? OptionalLong.of(look.offNs()) : OptionalLong.empty();
    }

    /** Whether a trusted device has reported this incarnation off, and nothing has contradicted it. */
    boolean reportsOff(HostId host, Incarnation life) {
        return isBelieved(host) && offSince(host, life).isPresent();
    }

    Map<HostId, Long> reportedOff() {
        Map<HostId, Long> since = new HashMap<>();
        silent.forEach((host, look) -> {
            if (life(host).filter(life -> reportsOff(host, life)).isPresent()) {
                since.put(host, look.offNs());
            }
        });
        return since;
    }

    /** Only a recent report waives anything. Otherwise each peer in turn would wait for a device that has died. */
    boolean reportedOffLately(HostId host, Incarnation life, long nowNs) {
        long limitNs = 2 * s.detector.suspectNs(host);
        return reportsOff(host, life) && nowNs - offSince(host, life).orElseThrow() < limitNs;
    }

    private void heardOn(HostId host) {
        saidOff.remove(host);
        wrong.remove(host);
        forget(host);
    }

    /** A first half of a proof is none any more. */
    void forget(HostId host) {
        Look look = silent.get(host);
        if (look != null) {
            silent.put(host, new Look(look.number(), look.life(), look.askedNs(), Timing.NEVER, look.endNs()));
        }
    }

    /** The first read after a storage stall may show a beat that the host wrote long before it went off. */
    private SaidOff withLastBeats(HostId host, SaidOff off) {
        if (off.lastBeatNs().size() == s.lanes.size()) {
            return off;
        }
        Map<StorageId, Long> last = new HashMap<>(off.lastBeatNs());
        for (Lane lane : s.lanes.all()) {
            if (lane.beatsReadNs() > off.sinceNs() + s.timing.flightNs()) {
                last.putIfAbsent(lane.id(), seenNs(lane, host, off.life()));
            }
        }
        return new SaidOff(off.life(), off.sinceNs(), Map.copyOf(last));
    }

    private boolean isContradicted(HostId host, SaidOff off) {
        long fromNs = off.sinceNs() + s.timing.suspectNs();
        // What this host's stand-in acknowledged may have been a later incarnation.
        return heard(host, off.life())
                        .filter(peer -> Math.max(peer.ackSentNs(), peer.lastSeenNs()) > fromNs)
                        .isPresent()
                || s.lanes.all().stream()
                        .anyMatch(lane -> seenNs(lane, host, off.life())
                                > Math.max(fromNs, off.lastBeatNs().getOrDefault(lane.id(), Long.MAX_VALUE)));
    }

    private boolean isSeenSince(HostId host, long sinceNs) {
        return life(host).filter(life -> signNs(host, life) > sinceNs).isPresent();
    }

    private Optional<Incarnation> life(HostId host) {
        return s.record().map(CellRecord::hosts).map(hosts -> hosts.get(host)).map(HostEntry::incarnation);
    }

    /** When this very life was last heard or seen. */
    private long signNs(HostId host, Incarnation life) {
        long newest = heard(host, life).map(PeerView::lastSignNs).orElse(Timing.NEVER);
        for (Lane lane : s.lanes.all()) {
            newest = Math.max(newest, seenNs(lane, host, life));
        }
        return newest;
    }

    private static long seenNs(Lane lane, HostId host, Incarnation life) {
        Sighting sighting = lane.sighting(host);
        return sighting != null && sighting.moved() ? sighting.seenNs(life) : Timing.NEVER;
    }

    private Optional<PeerView> heard(HostId host, Incarnation life) {
        return Optional.ofNullable(s.peers.get(host))
                .filter(peer ->
                        peer.request() != null && peer.request().incarnation().equals(life));
    }

    /**
     * Whether this process saw the suspect's incarnation alive. After a blackout every host finds the others silent,
     * and would otherwise switch off those that are still booting.
     */
    boolean hasWitnessed(FenceWork work) {
        PeerView peer = s.peers.get(work.suspect);
        boolean heard = peer != null
                && peer.request() != null
                && peer.request().incarnation().equals(work.life);
        boolean moved = s.lanes.all().stream()
                .map(lane -> lane.sighting(work.suspect))
                .anyMatch(sighting -> sighting != null
                        && sighting.moved()
                        && sighting.latest().incarnation().equals(work.life));
        return heard || moved;
    }

    boolean isWrong(HostId host) {
        return wrong.contains(host);
    }

    void addAlerts(List<StandingAlert> alerts) {
        trouble.forEach((host, why) -> {
            if (!why.isEmpty()) {
                alerts.add(new StandingAlert(
                        AlertCode.POWER_DEVICE, host, "Power fencing would fail for " + host + ": " + why + "."));
            }
        });
        new TreeSet<>(wrong)
                .forEach(host -> alerts.add(new StandingAlert(
                        AlertCode.POWER_DEVICE,
                        host,
                        "The fence device of " + host
                                + " reports it as off, but it is sending heartbeats. Check the device's address and"
                                + " plug. Power fencing skips this host until the device reports it as on.")));
    }

    /** Whether the device's status is a proof without an off from this host. */
    boolean isBelieved(HostId host) {
        return saidOn.contains(host) && !wrong.contains(host);
    }
}
