package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.EffectObservation.PowerLooked;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The status queries outside a claim: periodic checks, and those about a silent host. The latter can complete a proof
 * before any claim is made. {@link DeviceTrust} says how far the answers count.
 */
final class FenceDevices {
    /**
     * The incarnation is that of when it was asked: an answer may be of any moment since then.
     *
     * @param endNs when it was answered, or else when it times out
     */
    private record Look(long number, Incarnation incarnation, long askedNs, long endNs) {}

    /**
     * Answers that said off, with no other between them.
     *
     * @param askedNs when the first was asked
     * @param spanNs from the first answer until the last was asked
     * @param isSettled neither a hold nor a restart of the device calls for a longer row
     */
    private record OffRow(
            Incarnation incarnation,
            long askedNs,
            long firstNs,
            long lastNs,
            long spanNs,
            boolean isSettled,
            String evidence) {}

    /** A controller has few sessions: so many hosts ask at once: those that follow in the configuration. */
    private static final int LOOKERS_MAX = 4;

    final DeviceTrust trust;

    private final FencingContext s;
    private final SuspectLeases leases;
    private final HostSigns signs;

    /** What this host last asked because another one is silent. */
    private final Map<HostId, Look> silent = new HashMap<>();

    private final Map<HostId, OffRow> rows = new HashMap<>();
    /** By host: its incarnation at the last periodic check. */
    private final Map<HostId, Optional<Incarnation>> checkedIncarnations = new HashMap<>();
    /** By host: the incarnation for which its devices were asked ahead of the periodic check. */
    private final Map<HostId, Incarnation> triedIncarnations = new HashMap<>();
    /** By host: what its devices lacked at the last check; empty when nothing. */
    private final Map<HostId, String> trouble = new TreeMap<>();

    FenceDevices(FencingContext s, SuspectLeases leases) {
        this.s = s;
        this.leases = leases;
        signs = new HostSigns(s);
        trust = new DeviceTrust(s, signs);
    }

    void checked(PowerChecked checked, long nowNs) {
        HostId host = checked.host();
        // A busy BMC drops a query now and then, so a device that worked must fail twice in a row.
        if (checked.ok() || !trouble.remove(host, "")) {
            trouble.put(host, checked.ok() ? "" : checked.detail());
        }
        // The core does not know when the check began, so an incarnation that has just joined may be later.
        Optional<Incarnation> incarnation = signs.incarnation(host);
        Optional<Incarnation> before = checkedIncarnations.put(host, incarnation);
        boolean isNew =
                before != null && !before.equals(incarnation) && nowNs - s.replica.watchedSinceNs(host) < timeoutNs();
        answered(host, incarnation.filter(any -> !isNew), checked.answer(), nowNs);
    }

    /** Takes the answer to any status query. */
    void answered(HostId host, Optional<Incarnation> incarnation, PowerAnswer answer, long nowNs) {
        trust.answered(host, incarnation, answer, nowNs);
        if (answer == PowerAnswer.ON) {
            forget(host);
        }
    }

    /** @param isClaimed whether this host has a claim on a host, under which it asks the devices anyway */
    void progress(Predicate<HostId> isClaimed, long nowNs, Out out) {
        trust.progress(nowNs, out);
        if (s.config.ladder().hosts().isEmpty() || s.config.reaction().shadow() || !s.lease.lives(nowNs)) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        for (PeerView peer : s.peers.all()) {
            HostId host = peer.host();
            FenceLadder.Methods methods = s.config.ladder().of(host);
            HostEntry entry = methods.powered() ? record.hosts().get(host) : null;
            if (entry == null || entry.gone()) {
                continue;
            }
            if (hasRejoinedSinceFailedCheck(entry)) {
                tryOnce(entry, out);
            }
            if (nowNs - peer.lastSignNs() < s.timing.suspectNs() / 2) {
                tryUnjudged(entry, out);
            } else if (methods.power().after().isZero() && isNear(host, record)) {
                if (isFirstLookDue(entry, nowNs)) {
                    forget(host);
                    look(entry, nowNs, out);
                } else if (isNextLookDue(entry, nowNs) && !record.isOver(entry) && !isClaimed.test(host)) {
                    look(entry, nowNs, out);
                }
            }
        }
    }

    /** Periodic checks are far apart, so a device need not wait for the next one to earn trust. */
    private void tryUnjudged(HostEntry entry, Out out) {
        HostId host = entry.host();
        if (!trust.isJudged(host) && checkedIncarnations.containsKey(host)) {
            tryOnce(entry, out);
        }
    }

    /** A BMC returns with its host's power. By then its checks may be far apart, and its next off would be doubted. */
    private boolean hasRejoinedSinceFailedCheck(HostEntry entry) {
        return !trouble.getOrDefault(entry.host(), "").isEmpty()
                && !Optional.of(entry.incarnation()).equals(checkedIncarnations.get(entry.host()));
    }

    private void tryOnce(HostEntry entry, Out out) {
        if (!entry.incarnation().equals(triedIncarnations.put(entry.host(), entry.incarnation()))) {
            out.command(new LocalCommand.LookAtPower(entry.host(), s.nextId()));
        }
    }

    /**
     * Whether to ask the fence devices of a host that has been silent on storages and networks for half a suspicion
     * time. Asking harms nothing, and if the host is off, the flight time then passes while it becomes a suspect.
     */
    private boolean isFirstLookDue(HostEntry entry, long nowNs) {
        HostId host = entry.host();
        long silentNs =
                Math.min(s.detector.networkAge(host, nowNs), s.detector.storageAge(host, entry.incarnation(), nowNs));
        Look last = silent.get(host);
        boolean asked = last != null && nowNs - last.askedNs() <= silentNs;
        return silentNs >= s.detector.suspectNs(host) / 2 && !asked;
    }

    /** A row goes on until it is a proof, and is kept fresh while the host is a suspect. */
    private boolean isNextLookDue(HostEntry entry, long nowNs) {
        HostId host = entry.host();
        OffRow row = row(host, entry.incarnation()).orElse(null);
        Look last = silent.get(host);
        if (row == null || last == null || !trust.isBelieved(host)) {
            return false;
        }
        long gapNs = trust.statusGapNs(host);
        if (row.isSettled() && row.spanNs() < gapNs) {
            return nowNs >= Math.max(last.endNs(), row.firstNs() + gapNs);
        }
        return nowNs >= last.endNs() + s.timing.suspectNs() && (!row.isSettled() || s.detector.isSuspected(host));
    }

    private void look(HostEntry entry, long nowNs, Out out) {
        Look look = new Look(s.nextId(), entry.incarnation(), nowNs, nowNs + timeoutNs());
        silent.put(entry.host(), look);
        out.command(new LocalCommand.LookAtPower(entry.host(), look.number()));
    }

    private long timeoutNs() {
        return s.config.ladder().powerTimeout().toNanos();
    }

    /** Only the device can help against this suspect, so it is asked a suspicion time after its last answer. */
    void lookAgain(HostId host, long nowNs) {
        Look last = silent.get(host);
        if (last != null
                && (row(host, last.incarnation()).isEmpty() || !trust.isBelieved(host))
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
        HostId host = looked.host();
        Optional<Look> asked = Optional.ofNullable(silent.get(host)).filter(look -> look.number() == looked.look());
        answered(host, asked.map(Look::incarnation), looked.answer(), nowNs);
        asked.ifPresent(look -> {
            silent.put(host, new Look(look.number(), look.incarnation(), look.askedNs(), nowNs));
            if (looked.answer() == PowerAnswer.OFF) {
                rows.put(host, extended(host, look, looked.detail(), nowNs));
            } else {
                forget(host);
            }
        });
    }

    /** During a hold, silence is no evidence, so the device alone has to outlast a passing error. */
    private OffRow extended(HostId host, Look look, String evidence, long nowNs) {
        Optional<OffRow> before = row(host, look.incarnation());
        long firstNs = before.map(OffRow::firstNs).orElse(nowNs);
        long spanNs = look.askedNs() - firstNs;
        boolean awaitsHold = spanNs < trust.settleNs() && leases.isOnHold(host, look.incarnation(), nowNs);
        boolean isSettled = !awaitsHold && !trust.mayHaveRestarted(host);
        long askedNs = before.map(OffRow::askedNs).orElse(look.askedNs());
        return new OffRow(look.incarnation(), askedNs, firstNs, nowNs, spanNs, isSettled, evidence);
    }

    /** The row about this very incarnation, of which there was no sign since the row began. */
    private Optional<OffRow> row(HostId host, Incarnation incarnation) {
        return Optional.ofNullable(rows.get(host))
                .filter(row ->
                        row.incarnation().equals(incarnation) && signs.lastNs(host, incarnation) <= row.askedNs());
    }

    /** A first half of a proof is none any more. */
    void forget(HostId host) {
        rows.remove(host);
    }

    /** Since when a device is known to say off of this very incarnation. */
    OptionalLong offSince(HostId host, Incarnation incarnation) {
        return row(host, incarnation).filter(OffRow::isSettled).stream()
                .mapToLong(OffRow::firstNs)
                .findFirst();
    }

    /** For an incarnation that was proven by power: from when it acknowledged no peer, if this host knows. */
    OptionalLong endedNs(HostId host, Incarnation incarnation) {
        return !reportsOff(host, incarnation)
                ? OptionalLong.empty()
                : OptionalLong.of(offSince(host, incarnation).orElseThrow() + trust.statusGapNs(host));
    }

    /** Whether a trusted device has reported this incarnation off, and nothing has contradicted it. */
    boolean reportsOff(HostId host, Incarnation incarnation) {
        return trust.isBelieved(host) && offSince(host, incarnation).isPresent();
    }

    Map<HostId, Long> reportedOff() {
        Map<HostId, Long> since = new HashMap<>();
        rows.forEach((host, row) -> {
            // Marking OSDs down proves nothing, so it does not wait for a doubtful off to settle.
            if (trust.isBelieved(host)
                    && signs.incarnation(host)
                            .flatMap(incarnation -> row(host, incarnation))
                            .isPresent()) {
                since.put(host, row.firstNs());
            }
        });
        return since;
    }

    /** Only a recent report waives anything. Otherwise each peer in turn would wait for a device that has died. */
    boolean reportedOffLately(HostId host, Incarnation incarnation, long nowNs) {
        return recentRow(host, incarnation, nowNs).isPresent();
    }

    private Optional<OffRow> recentRow(HostId host, Incarnation incarnation, long nowNs) {
        return row(host, incarnation)
                .filter(row -> reportsOff(host, incarnation) && nowNs - row.lastNs() < 2 * s.detector.suspectNs(host));
    }

    /** The proof by two statuses, if these queries have already made it. */
    Optional<Proof> proof(HostId host, Incarnation incarnation, long nowNs) {
        return recentRow(host, incarnation, nowNs)
                .filter(row -> row.spanNs() >= trust.statusGapNs(host))
                .map(row -> new Proof(FencingMethod.POWER, ProofLevel.HOST_GONE, row.evidence()));
    }

    /** Whether only the second status is missing, and likely to come sooner than another change of the record. */
    boolean isProofImminent(HostId host, Incarnation incarnation, long nowNs) {
        long gapNs = trust.statusGapNs(host);
        return recentRow(host, incarnation, nowNs)
                .filter(row -> row.spanNs() < gapNs)
                .filter(row -> Math.abs(row.firstNs() + gapNs - nowNs) < 2 * s.workers.slowRoundNs())
                .isPresent();
    }

    /** A device that may have restarted proves nothing under a claim until the suspect has had to stop its VMs. */
    boolean isDoubtful(HostId host, Incarnation incarnation, long nowNs) {
        return trust.mayHaveRestarted(host) && !leases.isOver(host, incarnation, List.of(), nowNs);
    }

    /**
     * Whether this process saw the suspect's incarnation alive. After a blackout every host finds the others silent,
     * and would otherwise switch off those that are still booting.
     */
    boolean hasWitnessed(FenceWork work) {
        boolean heard = signs.heard(work.suspect, work.incarnation).isPresent();
        boolean moved = s.workers.all().stream()
                .map(worker -> worker.sighting(work.suspect))
                .anyMatch(sighting -> sighting != null
                        && sighting.moved()
                        && sighting.latest().incarnation().equals(work.incarnation));
        return heard || moved;
    }

    void trustAsked(RequestObservation.DeviceTrustAsked asked, Out out) {
        boolean was = trust.clear(asked.host(), out);
        triedIncarnations.remove(asked.host());
        if (was) {
            out.event(new JournalEvent.DistrustCleared(asked.host(), asked.by(), asked.why()));
        }
        out.command(new ReplyCommand.ReplyDeviceTrust(asked.reply(), asked.host(), was));
    }

    void addAlerts(List<StandingAlert> alerts) {
        trouble.forEach((host, why) -> {
            if (!why.isEmpty() && !trust.isDistrustedHere(host)) {
                alerts.add(new StandingAlert(
                        AlertCode.POWER_DEVICE, host, "Power fencing would fail for " + host + ": " + why + "."));
            }
        });
        trust.addAlerts(alerts);
    }
}
