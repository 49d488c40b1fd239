package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.Ack;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Terms;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The right of this host to keep its VMs running, and what it promises others about the end of that right. */
public final class Lease implements LeaseView {
    final LeaseState s;

    public Lease(LeaseState s) {
        this.s = s;
        Resume.lease(s);
    }

    // --- the lease

    @Override
    public boolean lives(long nowNs) {
        return s.leaseLives(nowNs);
    }

    @Override
    public long endNs() {
        return s.leaseEndNs();
    }

    @Override
    public long lengthNs() {
        return s.selfNs();
    }

    /** Warns of the end of the lease and notices it; true when that ends this incarnation. */
    public boolean expires(long nowNs, Out out) {
        EarlyWarning.check(s, nowNs, out);
        return Expiry.check(s, nowNs, out);
    }

    /** Whether a fence claim in its mailbox stops this host's renewals on a storage. Unrelated to {@link #isOnHold}. */
    @Override
    public boolean isHeld() {
        return Beats.isHeld(s);
    }

    /** Whether the mailbox entry is a fence claim on this incarnation that is not known to have been given up. */
    public boolean binds(MailEntry entry) {
        return Beats.binds(s, entry);
    }

    /**
     * Whether this host has no protected VM, has told its peers that its silence proves it gone even with the watchdog
     * unarmed ({@link IdlePromise}), and now finds its lease over and a fence claim in its mailbox.
     */
    public boolean isClaimedWhileIdle(long nowNs) {
        return IdlePromise.isClaimed(s, nowNs);
    }

    /** A new incarnation asks to join. It has promised nothing yet. */
    public void reset() {
        s.arming.state = Arming.State.UNARMED;
    }

    /** The join is decided: the lease begins now. */
    public void begin(long nowNs) {
        if (s.renewals.floorNs != Timing.NEVER) {
            s.freeze.returned(nowNs);
        }
        s.freeze.joined();
        s.hold.joined(s, nowNs);
        s.renewals.restart(nowNs);
        s.workers.forgetBeats();
        s.renewals.nextRoundNs = Timing.NEVER;
    }

    /** Call it whenever the known record may have changed. */
    public void checkRecord() {
        Resume.checkRecord(s);
    }

    // --- renewal by network

    /** Moves the keeper's expiry and sends a round when one is due. */
    public void renew(long nowNs, Out out) {
        Rounds.progress(s, nowNs, out);
    }

    /** Like {@link #renew}, but tells the keeper only of a change. */
    public void renewBetweenTicks(long nowNs, Out out) {
        Rounds.goOn(s, nowNs, out);
    }

    public void standInSpoke(LocalObservation.StandInSpoke spoke, long nowNs) {
        s.standIn.spoke(s, spoke, nowNs);
    }

    public void acknowledged(Ack ack) {
        Rounds.acked(s, ack);
    }

    /**
     * Sends the next round earlier; never more than four a beat, for the acknowledgements of the last ones still count.
     */
    public void hurryRound(long nowNs) {
        long soonestNs = s.renewals.lastRoundNs() + s.timing.beatNs() / 4;
        s.renewals.nextRoundNs = Math.min(s.renewals.nextRoundNs, Math.max(soonestNs, nowNs));
    }

    /** Takes the time of the last query that found each of these members off. */
    public void renewByDevices(Map<HostId, Long> offNs, long nowNs, Out out) {
        DeviceRenewals.renew(s, offNs, nowNs, out);
    }

    // --- renewal by storage

    public void writeBeat(WorkerState worker, Optional<FenceToken> obeyed, long nowNs, Out out) {
        Beats.write(s, worker, obeyed, nowNs, out);
    }

    public void beatWritten(WorkerState worker, long nowNs) {
        if (!s.isFrozen()) {
            Beats.written(s, worker, nowNs);
        }
    }

    /** A host that wakes under a claim may have little left of its lease when that is taken back. */
    public boolean isBeatOwed(WorkerState worker) {
        return worker.wasHeld() && s.local.isJoined() && !Beats.isHeld(s, worker);
    }

    public boolean isRenewedByPeers(long nowNs) {
        return Beats.isRenewedByPeers(s, nowNs);
    }

    public boolean mayBeatWait(WorkerState worker, long nowNs) {
        return Beats.mayWait(s, worker, nowNs);
    }

    // --- arming

    /** Arms the watchdog while this host's VMs, a waiting start, late writes or power fencing need it; else disarms. */
    public void arm(ArmingDemand demand, long nowNs, Out out) {
        if (s.isFrozen()) {
            return;
        }
        s.hold.progress(s, nowNs, out);
        s.longLease.progress(s, nowNs);
        ArmingRules.progress(s, demand, nowNs, out);
        IdlePromise.progress(s, nowNs, out);
    }

    public void idleMarkerStored(boolean ok) {
        s.idle.stored(ok);
    }

    @Override
    public boolean isEndPromised() {
        return s.arming.bounded();
    }

    @Override
    public boolean isEndEnforced() {
        return s.arming.published() && s.watchdog.isFed();
    }

    @Override
    public boolean isArmed() {
        return s.arming.state == Arming.State.ARMED;
    }

    /** Whether arming or disarming waits for a majority. */
    public boolean isArmingUnderWay() {
        return s.arming.state == Arming.State.ARMING || s.arming.state == Arming.State.DISARMING;
    }

    // --- the hold

    public void holdAsked(RequestObservation.HoldAsked asked, long nowNs, Out out) {
        s.hold.asked(s, asked, nowNs, out);
    }

    /**
     * Cuts a hold or long lease short. Call it before the lease expires for good, when the host stops publishing them.
     */
    public void dropHold(long nowNs, Out out) {
        long latestNs = nowNs + s.selfNs();
        boolean isLonger = s.leaseEndNs() > latestNs;
        s.hold.cutTo(s, latestNs);
        s.longLease.cutTo(Math.min(latestNs, s.longLease.endNs(s)));
        if (isLonger) {
            Rounds.moveExpiry(s, out);
        }
    }

    public void holdMarkerStored(boolean ok) {
        s.hold.markerStored(ok);
    }

    /** Whether an operator's hold lasts, which is a long lease for planned network work. */
    @Override
    public boolean isOnHold(long nowNs) {
        return s.hold.leftNs(nowNs) > 0 && s.local.isJoined();
    }

    public StatusMessage.@Nullable Hold holdStatus(long nowNs) {
        return isOnHold(nowNs) ? new StatusMessage.Hold(s.hold.leftNs(nowNs) / Timing.MILLI, s.hold.isInForce()) : null;
    }

    // --- the action freeze

    /** Freezes the VMs at the end of the lease; false if they must be stopped instead. */
    public boolean freeze(long nowNs, Out out) {
        return s.freeze.begin(s, nowNs, out);
    }

    @Override
    public boolean isFrozen() {
        return s.isFrozen();
    }

    public void freezeChecked(String obstacle) {
        s.freeze.checked(obstacle);
    }

    /** Takes back a freeze that has changed nothing. False if the host has given up meanwhile, and owes a reset. */
    public boolean cancelFreeze() {
        return s.freeze.cancel(s);
    }

    public void freezeFinished(EffectObservation.FreezeFinished done, Out out) {
        s.freeze.frozen(s, done, out);
    }

    /** Takes an answer, given the newest record version under which this host has promised anything. */
    public void answeredWhileFrozen(Ack ack, long promisedVersion, long nowNs, Out out) {
        s.freeze.answered(s, ack, promisedVersion, nowNs, out);
    }

    public void resumeFinished(EffectObservation.ResumeFinished done, long nowNs, Out out) {
        s.freeze.resumed(s, done, nowNs, out);
    }

    /** Why a frozen incarnation must end now. */
    public Optional<String> reasonToGiveUp(long nowNs) {
        return s.freeze.reasonToGiveUp(s, nowNs);
    }

    @Override
    public boolean awaitsReturnOf(HostId peer, long nowNs) {
        return s.freeze.awaits(s, peer, nowNs);
    }

    // --- reports

    @Override
    public Terms terms() {
        return PublishedTerms.of(s);
    }

    /** Why Ceph's blocklist cannot prove this host's VMs gone. */
    public Optional<String> blocklistObstacle() {
        return CephOnly.obstacle(s);
    }

    /** The number of this host's latest beat or round of requests, by which peers tell which of its news is newer. */
    public long sequence() {
        return s.sequence;
    }

    public LeaseStatus status() {
        Renewals last = s.renewals;
        return new LeaseStatus(
                last.lastRenewalNs(), last.storageNs, last.networkNs, last.firstNs, s.arming.state.name());
    }

    /** How much of the lease is used: 0, 50 or 75 percent. */
    public int warningLevel(long nowNs) {
        return EarlyWarning.level(s, nowNs);
    }

    public String describeEnd() {
        return EarlyWarning.then(s);
    }

    public String describeRenewals(long nowNs) {
        return EarlyWarning.planes(s, nowNs);
    }

    public void addAlerts(long nowNs, List<StandingAlert> alerts) {
        EarlyWarning.alert(s, nowNs, alerts);
        s.freeze.addAlerts(s, alerts);
        if (isOnHold(nowNs)) {
            alerts.add(s.hold.alert(s.self()));
        }
    }
}
