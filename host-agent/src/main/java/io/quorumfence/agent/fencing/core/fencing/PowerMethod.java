package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Power fencing. Two statuses that say off, a flight time apart, are the proof. A host that has lost its power needs
 * nothing else. A host that has power is switched off first. An off cannot be bound to an incarnation, so it follows
 * three steps: own keeper armed, intent decided, record read (rules 1, 8, 9).
 */
final class PowerMethod {
    /**
     * How far the other methods have come.
     *
     * @param proven one of them has a proof that only waits for this method
     * @param time an off and its flight time end before this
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
    private static final String OVERTAKEN = "power fencing is not needed: the watchdog deadline is about to pass";

    private final FencingContext s;
    private final FenceWork work;
    private final FenceDevices devices;
    private final DeviceTrust trust;
    private final SwitchedOffHosts switchedOff;
    private final OwnIntent intent;
    private final PowerCalls calls;
    private final OffStatuses statuses;

    /** Offs that were begun. */
    private int offs;
    /** When the last off's processes were known to be gone. */
    private long offEndNs = Timing.NEVER;
    /** The next call is a status: an off has ended, and only a status tells what came of it. */
    private boolean statusDue;
    /** No call or proposal begins before. */
    private long nextNs = Timing.NEVER;
    /** No off begins before. */
    private long offNextNs = Timing.NEVER;
    /** The status shows this method's reason to wait beside that of the others. */
    private String detail = "";

    PowerMethod(FencingContext s, FenceWork work, FencingState known, OwnIntent intent) {
        this.s = s;
        this.work = work;
        devices = known.devices;
        trust = known.devices.trust;
        switchedOff = known.switchedOff;
        this.intent = intent;
        calls = new PowerCalls(work);
        statuses = new OffStatuses(trust.statusGapNs(work.suspect));
    }

    /** Asks for the statuses that need no intent. They touch nothing, so they wait for neither mail nor promises. */
    void watch(long nowNs, Out out) {
        FenceLadder.Methods methods = s.config.ladder().of(work.suspect);
        boolean claimed = work.stage == FenceWork.Stage.CLAIMING || work.awaitsProof();
        long afterNs = methods.power().after().toNanos();
        boolean due = afterNs == 0 || (work.isClimbing() && nowNs - work.climbedNs >= afterNs);
        if (!claimed || !methods.powered() || intent.isHeld()) {
            return;
        }
        if (!due) {
            // The time for an off depends on whether the device answers, so that must be known when the off is due.
            if (work.isClimbing() && !statuses.hasBegun() && isLookDue(nowNs)) {
                look(nowNs, out);
            }
            return;
        }
        if (!statuses.hasBegun()) {
            devices.offSince(work.suspect, work.incarnation).ifPresent(statuses::beginRow);
        }
        boolean first = afterNs == 0 && calls.count() == 0 && !statuses.wasOff();
        boolean again =
                isFoundOff() && statuses.evidence().isEmpty() && nowNs >= Math.max(statuses.secondDueNs(), nextNs);
        if (work.token != null) {
            if ((first || again) && !calls.isRunning()) {
                askStatus(nowNs, out);
            } else if (isLookDue(nowNs)) {
                look(nowNs, out);
            }
        } else if (s.workers.slowRoundNs() > 0 && (again || !statuses.hasBegun()) && !calls.isLooking()) {
            // On slow storage the claim may take longer than both statuses.
            look(nowNs, out);
        }
    }

    /**
     * A suspect that this host does not switch off may still lose its power later. One that it will switch on again is
     * watched from the start, because an operator may switch it off first. Against a hold or a long lease, only the
     * device can help.
     */
    private boolean isLookDue(long nowNs) {
        long pauseNs = 2 * AGAIN_NS + (calls.isLooking() ? timeoutNs() : 0);
        boolean waitsLong = nowNs - work.sinceNs > s.timing.selfNs();
        return (work.hasReached(FenceWork.Stage.PROMISING)
                        || waitsLong
                        || s.config.ladder().of(work.suspect).switchOn())
                && !trust.isWrong(work.suspect)
                && !statuses.wasOff()
                && !calls.isRunning()
                && nowNs - Math.max(work.sinceNs, statuses.askedNs()) >= pauseNs;
    }

    /** Unlike a call, this query delays neither an off nor a withdrawal. */
    private void look(long nowNs, Out out) {
        statuses.asked(nowNs);
        calls.look(s.nextId(), out);
    }

    /** Without an off from this host, only a device that has reported the running suspect as on is trusted. */
    Finding check(long nowNs) {
        boolean sound = offs > 0 ? !trust.isWrong(work.suspect) : trust.isBelieved(work.suspect) && !work.wasSeen;
        Optional<Proof> proof = statuses.evidence()
                .map(evidence -> new Proof(FencingMethod.POWER, ProofLevel.HOST_GONE, evidence))
                .or(() -> offs > 0 ? Optional.empty() : devices.proof(work.suspect, work.incarnation, nowNs));
        return proof.isPresent() && sound && work.awaitsProof() ? new Finding.Proven(proof.get()) : Finding.NOTHING_NEW;
    }

    /**
     * Switches off a suspect that may still have power.
     *
     * @param mayCut whether its lease and its time for a shutdown are over, and the storm guard allows it
     */
    Finding progress(boolean mayCut, Rivals rivals, long nowNs, Out out) {
        boolean inTime = s.config.ladder().of(work.suspect).power().holdsAt(nowNs - work.climbedNs) && isDue(mayCut);
        boolean held = intent.isHeld();
        Finding finding = !held && inTime && !isFoundOff() ? intend(rivals, nowNs) : Finding.NOTHING_NEW;
        if (calls.isRunning()) {
            calls.endIfOverdue(nowNs, out);
            return finding;
        }
        if (!held) {
            return finding;
        }
        if (statusDue) {
            askStatus(nowNs, out);
        } else if (statuses.isOff()) {
            if (nowNs >= Math.max(statuses.secondDueNs(), nextNs)) {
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

    /** A paused host may withdraw the claim while its lease lasts, but not after an intent. */
    private boolean isDue(boolean mayCut) {
        if (trust.isWrong(work.suspect)) {
            detail = "power fencing is not used: its fence device has reported a running host as off";
            return false;
        }
        return mayCut;
    }

    private Finding intend(Rivals rivals, long nowNs) {
        if (!s.policy.canArm()) {
            intent.stopWanting();
            return statuses.isOff() ? blind() : unbound(rivals);
        }
        if (!mayGoOn()) {
            return blind();
        }
        // An intent is recorded only for an off that will be sent.
        if (offDeadlineNs(rivals.time(), nowNs + s.workers.beatGapNs()).isEmpty()) {
            intent.stopWanting();
            detail = OVERTAKEN;
            return Finding.NOTHING_NEW;
        }
        intent.want();
        if (nowNs >= nextNs && !calls.isRunning()) {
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

    /** Whether power fencing can come to anything: the device says off already, or an off may be sent. */
    private boolean mayGoOn() {
        boolean off = statuses.isOff();
        return off ? trust.isBelieved(work.suspect) : devices.hasWitnessed(work);
    }

    /** This host knows too little of the suspect or its device. A peer that saw the suspect alive may do more. */
    private Finding blind() {
        detail = statuses.isOff()
                ? "power fencing: the fence device reports off, but never reported on while the host was running"
                : UNWITNESSED;
        boolean mayStillProve = s.hasSsh(work.suspect) || awaitsTrustedStatus();
        return statuses.isOff() || !mayStillProve ? new Finding.Unusable(detail) : Finding.NOTHING_NEW;
    }

    /** No peer has seen an incarnation that died before its first beat, but a trusted device can report it off. */
    private boolean awaitsTrustedStatus() {
        return trust.isBelieved(work.suspect) && !statuses.wasAnswered();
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
        if (!devices.hasWitnessed(work)) {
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
        if (!s.record().orElseThrow().isJoined(work.suspect, work.incarnation)) {
            detail = "power fencing is not needed: " + work.suspect + " has rejoined";
            return;
        }
        OptionalLong deadlineNs = offDeadlineNs(time, nowNs);
        if (deadlineNs.isEmpty()) {
            detail = OVERTAKEN;
            return;
        }
        // The process that calls the device checks this limit as its last step.
        OptionalLong notAfterNs = intent.offNotAfterNs(nowNs);
        if (notAfterNs.isPresent()) {
            offs++;
            if (statuses.wasOn()) {
                switchedOff.offSent(work, nowNs);
            }
            out.event(new JournalEvent.PowerAsked(work.requireToken(), work.suspect, calls.count() + 1));
            calls.run(PowerAction.OFF, notAfterNs.getAsLong(), deadlineNs.getAsLong(), out);
        }
    }

    /** When an off that begins then has to end; empty when the time proof leaves it too little time. */
    private OptionalLong offDeadlineNs(WatchdogDeadline time, long beginNs) {
        if (!time.possible()) {
            return OptionalLong.of(beginNs + timeoutNs());
        }
        long endNs = Math.min(beginNs + timeoutNs(), time.opensNs() - s.timing.powerFlightNs() - SLACK_NS);
        return endNs - beginNs < WORTH_NS ? OptionalLong.empty() : OptionalLong.of(endNs);
    }

    private void askStatus(long nowNs, Out out) {
        statusDue = false;
        statuses.asked(nowNs);
        calls.run(PowerAction.STATUS, nowNs, nowNs + timeoutNs(), out);
    }

    private long timeoutNs() {
        return s.config.ladder().powerTimeout().toNanos();
    }

    void answered(EffectObservation.PowerAnswered done, long nowNs, Out out) {
        if (!calls.answered(done)) {
            return;
        }
        detail = "power: " + done.evidence();
        out.event(new JournalEvent.PowerTried(
                work.requireToken(), work.suspect, done.action(), done.answer(), done.evidence()));
        if (done.action() == PowerAction.OFF) {
            offEnded(done.answer(), nowNs);
        } else {
            devices.answered(work.suspect, Optional.of(work.incarnation), done.answer(), nowNs);
            statusEnded(done.answer(), done.evidence(), nowNs);
        }
    }

    void looked(EffectObservation.PowerLooked looked, long nowNs) {
        if (calls.looked(looked)) {
            long beforeNs = nextNs;
            statusEnded(looked.answer(), looked.detail(), nowNs);
            nextNs = work.isClimbing() ? beforeNs : nextNs; // it must not put off the intent
        }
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
            if (offs == 0) {
                switchedOff.forget(work.suspect);
            }
            intent.forgetRead();
            nextNs = nowNs + AGAIN_NS;
            return;
        }
        // Accepted or not, only a status tells what came of it, and the command may still be on its way.
        offEndNs = nowNs;
        offNextNs = nowNs + Math.min(OFF_AGAIN_MAX_NS, AGAIN_NS << Math.min(DOUBLINGS_MAX, offs));
        statuses.spaceBy(s.timing.powerFlightNs());
        statuses.breakRow();
        statusDue = true;
    }

    private void statusEnded(PowerAnswer answer, String evidence, long nowNs) {
        if (answer == PowerAnswer.ON || (work.powerOnly && answer != PowerAnswer.OFF)) {
            devices.forget(work.suspect);
        }
        statuses.answered(answer, evidence, nowNs);
        if (offs == 0 && trust.mayHaveRestarted(work.suspect)) {
            statuses.spaceBy(s.timing.powerFlightNs());
        }
        if (isFoundOff() && devices.isDoubtful(work.suspect, work.incarnation, nowNs)) {
            statuses.breakRow();
        }
        if (!statuses.isOff() || statuses.evidence().isPresent()) {
            nextNs = work.isClimbing() || statuses.wasOff() ? nowNs + AGAIN_NS : nowNs;
        }
    }

    /** Whether no off of this claim can still reach the suspect. A proof ends the intent, so it waits for that. */
    boolean mayProve(long nowNs) {
        return !calls.isOffRunning() && nowNs >= offEndNs + s.timing.powerFlightNs();
    }

    boolean isConfigured() {
        return s.config.ladder().of(work.suspect).powered();
    }

    /** Whether a trusted device has reported off, and not on since. Such a host needs no off. */
    private boolean isFoundOff() {
        return statuses.wasOff() && trust.isBelieved(work.suspect);
    }

    /** Whether a trusted device has reported off in its last status. */
    boolean awaitsSecondStatus() {
        return statuses.isOff() && isFoundOff() && !intent.isHeld();
    }

    /** Whether the device has reported on under this claim, and still answers. */
    boolean reachesDevice() {
        return statuses.sawPower();
    }

    boolean isCalling() {
        return calls.isRunning();
    }

    String detail() {
        return detail;
    }
}
