package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.network.PeerView;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.Rung;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.OptionalLong;

/**
 * Power fencing. An off cannot be bound to an incarnation of the suspect, so the order is: own keeper armed, intent
 * decided, record read, off, a status that says off, the flight time, a second status, proof (rules 1, 8, 9). Any other
 * answer proves nothing.
 */
final class PowerMethod {
    /**
     * How far the other methods have come.
     *
     * @param proven one of them has a proof that only waits for this method
     * @param sshMayReach SSH fencing is configured, and did not find the suspect unreachable
     */
    record Rivals(boolean proven, WatchdogDeadline time, boolean sshMayReach) {}

    private static final long AGAIN_NS = 1_000 * Timing.MILLI;
    /** The pause between two offs doubles from one to the next, up to a minute. */
    private static final int DOUBLINGS_MAX = 6;

    private static final long OFF_AGAIN_MAX_NS = 60_000 * Timing.MILLI;
    /** An off that has less time before the watchdog deadline is not begun: it would delay the time proof. */
    private static final long WORTH_NS = 1_000 * Timing.MILLI;

    private static final long SLACK_NS = 300 * Timing.MILLI;

    private static final String UNWITNESSED =
            "power fencing waits: this agent has not seen the host alive since it started, so the host "
                    + "may be booting";
    private static final String UNBOUND = "power fencing needs a working watchdog on this host";

    private final FencingContext s;
    private final FenceWork work;
    private final FenceDevices devices;
    private final OwnIntent intent;
    private final PowerCalls calls;

    /** Offs that were begun. */
    private int offs;
    /** When the last off's processes were known to be gone. */
    private long offEndNs = Timing.NEVER;
    /** When the first of an unbroken row of statuses said off. */
    private long offSeenNs = Timing.NEVER;
    /** The next call is a status: an off has ended, and only a status tells what came of it. */
    private boolean statusDue;
    /** No call or proposal begins before. */
    private long nextNs = Timing.NEVER;
    /** No off begins before. */
    private long offNextNs = Timing.NEVER;
    /** The status shows this method's reason to wait beside that of the others. */
    private String detail = "";

    PowerMethod(FencingContext s, FenceWork work, FenceDevices devices, OwnIntent intent) {
        this.s = s;
        this.work = work;
        this.devices = devices;
        this.intent = intent;
        calls = new PowerCalls(work);
    }

    void copyFrom(PowerMethod from) {
        intent.copyFrom(from.intent);
        calls.copyFrom(from.calls);
        offs = from.offs;
        offEndNs = from.offEndNs;
        offSeenNs = from.offSeenNs;
        statusDue = from.statusDue;
        nextNs = from.nextNs;
        offNextNs = from.offNextNs;
        detail = from.detail;
    }

    /** A status touches nothing, so it is asked as soon as the claim is decided. */
    void askEarly(long nowNs, Out out) {
        boolean first = calls.count() == 0 && work.token != null;
        FenceLadder.Rungs rungs = s.config.ladder().of(work.suspect);
        if (first && rungs.powered() && rungs.power().after().isZero() && offSeenNs == Timing.NEVER) {
            OptionalLong off = devices.offSince(work.suspect, work.life);
            if (off.isPresent()) {
                offSeenNs = off.getAsLong();
                return;
            }
            askStatus(nowNs, out);
        }
    }

    /** @param mayCut whether a suspect that still has power may lose it now */
    Finding progress(boolean mayCut, Rivals rivals, long nowNs, Out out) {
        boolean inTime = s.config.ladder().of(work.suspect).power().holdsAt(nowNs - work.climbedNs) && isDue(mayCut);
        boolean held = intent.isHeld();
        Finding finding = !held && inTime ? intend(rivals, nowNs) : Finding.NOTHING_NEW;
        if (calls.isRunning()) {
            calls.endIfOverdue(nowNs, out);
            return finding;
        }
        if (!held) {
            return finding;
        }
        if (statusDue) {
            askStatus(nowNs, out);
        } else if (offSeenNs > Timing.NEVER) {
            if (nowNs >= Math.max(secondStatusNs(), nextNs)) {
                askStatus(nowNs, out);
            }
        } else if (nowNs >= nextNs) {
            if (inTime && nowNs >= offNextNs) {
                return switchOff(rivals, nowNs, out);
            }
            // An earlier off may have worked after all, and asking costs nothing.
            askStatus(nowNs, out);
        }
        return finding;
    }

    /** A paused host may withdraw the claim while its lease lasts. One that is off cannot, so it is not waited for. */
    private boolean isDue(boolean mayCut) {
        if (devices.isWrong(work.suspect)) {
            detail = "power fencing is not used: the fence device reports a running host as off";
            return false;
        }
        return saysOff() || mayCut;
    }

    private Finding intend(Rivals rivals, long nowNs) {
        if (!s.policy.canArm()) {
            intent.stopWanting();
            return unbound(rivals);
        }
        if (!mayGoOn()) {
            return blind();
        }
        intent.want();
        if (nowNs >= nextNs) {
            intent.proposeOnceArmed(nowNs);
        }
        return Finding.NOTHING_NEW;
    }

    void intentRefused(RegisterOutcome.Refused refused, long nowNs) {
        intent.refused();
        nextNs = nowNs + AGAIN_NS;
        detail = "power: " + refused.code() + ": " + refused.detail();
    }

    /** Whether this host could use the suspect's fence devices at all. */
    Finding checkUsable() {
        return isConfigured() && !mayGoOn() ? blind() : Finding.NOTHING_NEW;
    }

    /** Whether an intent can come to anything: the device says off already, or an off may be sent. */
    private boolean mayGoOn() {
        boolean off = offSeenNs > Timing.NEVER;
        return off ? devices.isBelieved(work.suspect) : hasWitnessed();
    }

    /** This host knows too little of the suspect or its device. A peer that saw the suspect alive may do more. */
    private Finding blind() {
        detail = offSeenNs > Timing.NEVER
                ? "power fencing: the fence device reports off, but never reported on while the host was running"
                : UNWITNESSED;
        return !hasWitnessed() && !s.hasSsh(work.suspect) ? new Finding.Unusable(UNWITNESSED) : Finding.NOTHING_NEW;
    }

    /** This host's self-fencing is off, so it sends no off, and must not keep the claim from a peer that would. */
    private Finding unbound(Rivals rivals) {
        detail = UNBOUND;
        return !rivals.sshMayReach() && isAnotherBound() ? new Finding.Unusable(UNBOUND) : Finding.NOTHING_NEW;
    }

    private boolean isAnotherBound() {
        CellRecord record = s.record().orElseThrow();
        return s.others(work.suspect).stream()
                .filter(host -> !s.detector.isSuspected(host))
                .flatMap(host -> record.host(host).filter(entry -> !entry.gone()).stream())
                .flatMap(entry -> s.detector.terms(entry.host(), entry.incarnation()).stream())
                .map(ShownTerms::terms)
                .anyMatch(terms ->
                        terms.action().isEnforceable() && terms.watchdog().isCounted());
    }

    private Finding switchOff(Rivals rivals, long nowNs, Out out) {
        if (!hasWitnessed()) {
            detail = UNWITNESSED;
        } else if (!rivals.proven() && !s.policy.canArm()) {
            return unbound(rivals); // self-fencing was switched off since the intent
        } else if (!rivals.proven() && s.lease.isEndEnforced() && !work.wasSeen) {
            sendOff(rivals.time(), nowNs, out);
        }
        return Finding.NOTHING_NEW;
    }

    private void sendOff(WatchdogDeadline time, long nowNs, Out out) {
        // The suspicion may be of a later incarnation, which the claim does not cover.
        if (!s.record().orElseThrow().isJoined(work.suspect, work.life)) {
            detail = "power fencing is not needed: " + work.suspect + " has rejoined";
            return;
        }
        long deadline = nowNs + timeoutNs();
        if (time.possible()) {
            deadline = Math.min(deadline, time.opensNs() - s.timing.powerFlightNs() - SLACK_NS);
            if (deadline - nowNs < WORTH_NS) {
                detail = "power fencing is not needed: the watchdog deadline is about to pass";
                return;
            }
        }
        // The process that calls the device checks this limit as its last step.
        OptionalLong notAfterNs = intent.offNotAfterNs(nowNs);
        if (notAfterNs.isPresent()) {
            offs++;
            out.event(new JournalEvent.PowerAsked(work.requireToken(), work.suspect, calls.count() + 1));
            calls.run(PowerAction.OFF, notAfterNs.getAsLong(), deadline, out);
        }
    }

    /**
     * Whether this process saw the suspect's incarnation alive. After a blackout every host finds the others silent,
     * and would otherwise switch off those that are still booting.
     */
    private boolean hasWitnessed() {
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

    private void askStatus(long nowNs, Out out) {
        statusDue = false;
        calls.run(PowerAction.STATUS, nowNs, nowNs + timeoutNs(), out);
    }

    private long timeoutNs() {
        return s.config.ladder().powerTimeout().toNanos();
    }

    Finding answered(EffectObservation.PowerAnswered done, long nowNs, Out out) {
        if (!calls.answered(done)) {
            return Finding.NOTHING_NEW;
        }
        detail = "power: " + done.evidence();
        out.event(new JournalEvent.PowerTried(
                work.requireToken(), work.suspect, done.action(), done.answer(), done.evidence()));
        if (done.action() == PowerAction.OFF) {
            offEnded(done.answer(), nowNs);
            return Finding.NOTHING_NEW;
        }
        return statusEnded(done, nowNs);
    }

    /** No process of this claim is left. */
    void processesEnded(long nowNs) {
        if (calls.processesEnded()) {
            offEnded(PowerAnswer.UNKNOWN, nowNs);
        }
    }

    private void offEnded(PowerAnswer answer, long nowNs) {
        if (answer == PowerAnswer.NOT_STARTED) {
            offs--;
            intent.forgetRead();
            nextNs = nowNs + AGAIN_NS;
            return;
        }
        // Accepted or not, only a status tells what came of it, and the command may still be on its way.
        offEndNs = nowNs;
        offNextNs = nowNs + Math.min(OFF_AGAIN_MAX_NS, AGAIN_NS << Math.min(DOUBLINGS_MAX, offs));
        offSeenNs = Timing.NEVER;
        statusDue = true;
    }

    private Finding statusEnded(EffectObservation.PowerAnswered done, long nowNs) {
        if (done.answer() == PowerAnswer.ON) {
            devices.forget(work.suspect);
        }
        if (done.answer() != PowerAnswer.OFF) {
            offSeenNs = Timing.NEVER;
            nextNs = work.isClimbing() ? nowNs + AGAIN_NS : nowNs;
            return Finding.NOTHING_NEW;
        }
        boolean second = offSeenNs > Timing.NEVER && nowNs >= secondStatusNs();
        if (offSeenNs == Timing.NEVER) {
            offSeenNs = nowNs;
        }
        boolean held = work.isClimbing() && intent.isHeld();
        boolean sound = !devices.isWrong(work.suspect) && (offs > 0 || devices.isBelieved(work.suspect));
        nextNs = second ? nowNs + AGAIN_NS : nextNs;
        return second && held && sound
                ? new Finding.Proven(new Proof(Rung.POWER, ProofLevel.HOST_GONE, done.evidence()))
                : Finding.NOTHING_NEW;
    }

    private long secondStatusNs() {
        return Math.max(offSeenNs, offEndNs) + s.timing.powerFlightNs();
    }

    /** Whether no off of this claim can still reach the suspect. A proof ends the intent, so it waits for that. */
    boolean mayProve(long nowNs) {
        return !calls.isOffRunning() && nowNs >= offEndNs + s.timing.powerFlightNs();
    }

    boolean isConfigured() {
        return s.config.ladder().of(work.suspect).powered();
    }

    /** Whether a trusted device reported off at the last status. */
    boolean saysOff() {
        return offSeenNs > Timing.NEVER && devices.isBelieved(work.suspect);
    }

    boolean isCalling() {
        return calls.isRunning();
    }

    String detail() {
        return detail;
    }
}
