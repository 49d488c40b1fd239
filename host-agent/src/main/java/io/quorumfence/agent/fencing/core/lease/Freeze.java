package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.config.Reaction;
import io.quorumfence.model.Ack;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets VMs outlast an outage of the whole network, such as a switch's reboot (rule 25). At the end of its lease the
 * host pauses its VMs instead of stopping them, and a packet filter holds back their writes, so that peers may still
 * take them over. The incarnation goes on without a lease until a {@link ResumeRound} shows that no peer has done so,
 * or the host gives up and is reset.
 *
 * <p>An empty host takes part without the filter, because its peers may need its answers. It gives up as soon as it
 * can rejoin through the storages, and is not reset.
 */
final class Freeze {
    private static final long LIMIT_MINUTES = 5;
    private static final long LIMIT_NS = LIMIT_MINUTES * 60_000 * Timing.MILLI;
    /** Switch ports return one by one, so a host that is back waits so long for the others. */
    private static final long GRACE_NS = 60_000 * Timing.MILLI;

    private enum Stage {
        RUNNING,
        FREEZING,
        FROZEN,
        RESUMING
    }

    private Stage stage = Stage.RUNNING;
    private boolean isEmpty;
    private String obstacle = "";
    /** Why the host gives up; empty while it does not. */
    private String failure = "";

    /** When a peer first, and last, reported a claim on the frozen host. */
    private long firstFencedNs = Timing.NEVER;

    private long lastFencedNs = Timing.NEVER;
    /** When a peer that knows the record last did so. */
    private Optional<Long> lastFencedByAgentNs = Optional.empty();

    /** Since when mail has bound this incarnation. */
    private Optional<Long> heldSinceNs = Optional.empty();

    private ResumeRound round = ResumeRound.NONE;
    /** When the host last got a lease after having lost one. */
    private long returnedNs = Timing.NEVER;

    boolean hasBegun() {
        return stage != Stage.RUNNING;
    }

    void checked(String found) {
        obstacle = found;
    }

    /** Why the host would stop its VMs although its action is freeze. */
    Optional<String> hindrance(LeaseState s) {
        if (!obstacle.isEmpty()) {
            return Optional.of(obstacle);
        }
        return mayResume(s) ? Optional.empty() : Optional.of("too few hosts are up to let it resume");
    }

    private static boolean mayResume(LeaseState s) {
        return s.replica.mayCountPeers() && s.record().isPresent() && !s.isAlone();
    }

    private static boolean hasNoVm(LeaseState s) {
        return !s.inventory.listsProtected() && !s.inventory.isStartInFlight();
    }

    /** Call it at each tick while the host is not frozen. */
    void watchMail(LeaseState s, long nowNs) {
        heldSinceNs = Beats.isHeld(s) ? Optional.of(heldSinceNs.orElse(nowNs)) : Optional.empty();
    }

    /** Mail that has only just been read may be from an outage's end, and the host's next beat withdraws its claim. */
    private boolean isBeingFenced(LeaseState s, long nowNs) {
        return Beats.isHeld(s) && nowNs - heldSinceNs.orElse(nowNs) > 2 * s.timing.beatNs();
    }

    /** The lease has just ended. False if the VMs must be stopped instead. */
    boolean begin(LeaseState s, long nowNs, Out out) {
        long expiryNs = s.leaseEndNs() + s.timing.actNs();
        boolean enforced = s.arming.bounded() && s.watchdog.isFed() && nowNs < expiryNs;
        isEmpty = !s.arming.bounded() && hasNoVm(s);
        boolean isAble = isEmpty ? mayResume(s) : enforced && hindrance(s).isEmpty();
        if (!s.config.freezes() || !isAble || isBeingFenced(s, nowNs)) {
            return false;
        }
        if (s.record().orElseThrow().counted().size() == 1) {
            return false; // no peer would answer
        }
        firstFencedNs = Timing.NEVER;
        round = ResumeRound.NONE;
        s.policy.filterClosed(!isEmpty);
        if (isEmpty) {
            beginRounds(s);
        } else {
            stage = Stage.FREEZING;
            out.command(new LocalCommand.FreezeVms(expiryNs, s.replica.spared()));
        }
        return true;
    }

    boolean cancel(LeaseState s) {
        if (stage != Stage.FREEZING || !s.local.isJoined()) {
            return false;
        }
        stage = Stage.RUNNING;
        s.policy.filterClosed(false);
        return true;
    }

    private void beginRounds(LeaseState s) {
        stage = Stage.FROZEN;
        s.renewals.nextRoundNs = Timing.NEVER;
    }

    /** A new incarnation is not frozen. */
    void joined() {
        stage = Stage.RUNNING;
        failure = "";
    }

    void frozen(LeaseState s, EffectObservation.FreezeFinished done, Out out) {
        out.event(new JournalEvent.HostActionDone(s.self(), Reaction.FREEZE, done.frozen(), done.detail()));
        if (!done.frozen()) {
            failure = "it could not freeze its VMs";
        } else if (stage == Stage.FREEZING) {
            beginRounds(s);
        }
    }

    /**
     * Sends the next round. The keeper gets exactly the expiry of the lease that this round would give, so however
     * late the filter opens, the watchdog enforces that lease. The lease's end stays in the past, which silences the
     * stand-in and latches a successor.
     */
    void progress(LeaseState s, long nowNs, Out out) {
        if (stage != Stage.FROZEN || !failure.isEmpty() || nowNs < s.renewals.nextRoundNs) {
            return;
        }
        long expiryNs = isEmpty ? LocalCommand.NO_EXPIRY : nowNs + s.selfNs() + s.timing.actNs();
        out.command(new LocalCommand.SetExpiry(s.local.requireIncarnation().counter(), expiryNs, s.leaseEndNs()));
        boolean isProbe = !round.reachedMajority(s.self(), s.record().orElseThrow());
        long sequence = Rounds.ask(s, isProbe ? HostPhase.LATCHED : HostPhase.JOINED, nowNs, out);
        round = new ResumeRound(sequence, nowNs, isProbe, Map.of());
    }

    void answered(LeaseState s, Ack ack, long promisedVersion, long nowNs, Out out) {
        boolean current = ack.sequence() == round.sequence()
                && ack.counter() == s.local.requireIncarnation().counter();
        if (stage != Stage.FROZEN || !current) {
            return;
        }
        if (ack.kind() == Ack.Kind.FENCED) {
            fenced(ack, nowNs);
            return;
        }
        round = round.with(ack);
        CellRecord record = s.record().orElseThrow();
        boolean isVetoed = isVetoed(s, record, nowNs);
        boolean trustsFrozen = promisedVersion <= record.version();
        if (round.isProbe() && round.reachedMajority(s.self(), record)) {
            // Not at once: a peer that knows of a claim gets the time to say so.
            s.renewals.nextRoundNs = Math.min(s.renewals.nextRoundNs, nowNs + s.timing.beatNs() / 4);
        } else if (!isVetoed && round.allowsResume(s.self(), record, trustsFrozen)) {
            if (isEmpty) {
                takeLease(s, nowNs, out);
            } else {
                stage = Stage.RESUMING;
                out.command(new LocalCommand.ResumeVms());
            }
        }
    }

    /**
     * An operator's confirmation waives promises, so a majority may still acknowledge a host that is proven gone. But a
     * stand-in does not learn that a claim was withdrawn, so a majority of agents overrules it.
     */
    private boolean isVetoed(LeaseState s, CellRecord record, long nowNs) {
        boolean isOverruled = round.isAcknowledgedByAgents(s.self(), record);
        long reportedNs = isOverruled ? lastFencedByAgentNs.orElse(Timing.NEVER) : lastFencedNs;
        return nowNs - reportedNs <= 2 * s.timing.beatNs();
    }

    /** The claim may be one from the outage's first seconds, which its claimer withdraws once it is back. */
    private void fenced(Ack ack, long nowNs) {
        firstFencedNs = firstFencedNs == Timing.NEVER ? nowNs : firstFencedNs;
        lastFencedNs = nowNs;
        lastFencedByAgentNs = ack.knowsRecord() ? Optional.of(nowNs) : lastFencedByAgentNs;
        if (nowNs - firstFencedNs >= GRACE_NS) {
            failure = "host " + ack.from() + " has reported a fence claim on it for a minute";
        }
    }

    void resumed(LeaseState s, EffectObservation.ResumeFinished done, long nowNs, Out out) {
        if (!done.resumed()) {
            failure = "it could not resume its VMs: " + done.detail();
        } else if (stage == Stage.RESUMING && s.local.isJoined()) {
            takeLease(s, nowNs, out);
        }
    }

    private void takeLease(LeaseState s, long nowNs, Out out) {
        out.event(new JournalEvent.VmsResumed(s.self(), (nowNs - s.leaseEndNs()) / Timing.MILLI));
        stage = Stage.RUNNING;
        s.policy.filterClosed(false);
        s.renewals.renewedByNetwork(round.sentNs());
        returned(nowNs);
    }

    /** Why the frozen incarnation must end now. */
    Optional<String> reasonToGiveUp(LeaseState s, long nowNs) {
        if (!isEmpty) {
            return failure(s, nowNs).map(why -> why + "; the watchdog will reset it");
        }
        if (!hasNoVm(s)) {
            return Optional.of("a VM was started on it after its lease had expired");
        }
        long answering = s.workers.all().stream()
                .filter(worker -> worker.okEndNs() > s.leaseEndNs())
                .count();
        return answering >= Quorum.majority(s.workers.size())
                ? Optional.of("its lease expired; it has no VM, and rejoins through the storages")
                : failure(s, nowNs);
    }

    private Optional<String> failure(LeaseState s, long nowNs) {
        if (!failure.isEmpty()) {
            return Optional.of(failure);
        }
        long dueNs = stage == Stage.FREEZING ? s.leaseEndNs() + s.timing.actNs() : round.sentNs() + s.selfNs();
        if (nowNs >= dueNs) {
            return Optional.of("freezing or resuming its VMs took too long");
        }
        return stage == Stage.FROZEN && nowNs - s.leaseEndNs() >= LIMIT_NS
                ? Optional.of("no majority of the hosts let it resume within " + LIMIT_MINUTES + " minutes")
                : Optional.empty();
    }

    void returned(long nowNs) {
        returnedNs = nowNs;
    }

    /** Whether the peer may still be frozen behind a port that is down. */
    boolean awaits(LeaseState s, HostId host, long nowNs) {
        PeerView peer = s.peers.get(host);
        return s.config.freezes() && nowNs - returnedNs < GRACE_NS && peer != null && peer.lastSignNs() < returnedNs;
    }

    void addAlerts(LeaseState s, List<StandingAlert> alerts) {
        if (s.isFrozen() && isEmpty) {
            alerts.add(new StandingAlert(
                    AlertCode.LEASE_LOST,
                    s.self(),
                    s.self() + " lost its lease. It has no VM, and goes on when a majority of the storages or of the"
                            + " hosts answers."));
        } else if (s.isFrozen()) {
            alerts.add(new StandingAlert(
                    AlertCode.VMS_FROZEN,
                    s.self(),
                    s.self() + " lost its lease and has frozen its VMs. They resume if a majority of the hosts"
                            + " answers within " + LIMIT_MINUTES + " minutes. Otherwise the host is reset."));
        } else if (s.config.mustFreeze() && s.local.isJoined() && s.replica.isRead()) {
            hindrance(s)
                    .ifPresent(why -> alerts.add(new StandingAlert(
                            AlertCode.FREEZE_UNAVAILABLE,
                            s.self(),
                            s.self() + " would stop its VMs instead of freezing them: " + why + ".")));
        }
    }
}
