package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of this host to fence one incarnation of a suspect, from the suspicion to the proof.
 *
 * <p>It takes the fencing lock, asks the peers whether they still see the suspect, and has a fence claim decided in the
 * cell record. It then writes the claim to the suspect's mailbox and collects the peers' promises to stop renewing the
 * suspect's lease. Mail and promises cut off both ways to renew a lease, the storages and the network. Only then does
 * the {@link Ladder} try the fencing methods.
 *
 * <p>On slow storage it takes the lock shortly before the suspicion if the fence device reports off, and prepares a
 * ballot. Claim and proof then take one storage round.
 *
 * <p>A sign of life before the proof withdraws the claim, which has then cost the host nothing.
 */
final class Declaration {
    /** Opinions that have not come by then are not waited for. */
    private static final long OPINION_WAIT_NS = 1_800 * Timing.MILLI;

    private static final long LOCK_WAIT_NS = 600 * Timing.MILLI;
    private static final long ASK_AGAIN_NS = 100 * Timing.MILLI;

    final FenceWork work;
    final Promises promises;
    final Ladder ladder;

    private final FencingContext s;
    private final FencingState known;
    private final Mailbox mailbox;
    /** The claimer that this host takes over from; null for a new claim. */
    private final @Nullable HostId takeOverFrom;

    private final Map<HostId, Opinion> opinions = new HashMap<>();

    /** The peers whose opinion is their own answer, not a failed call. */
    private final Set<HostId> answered = new HashSet<>();

    private boolean locked;
    /** When the lock was last taken or renewed. */
    private long lockedNs;
    /** Since when this host is not fit to judge the suspect. */
    private long unfitNs = Long.MAX_VALUE;
    /** It has ended without a claim. */
    private boolean ended;

    Declaration(FencingContext s, FencingState known, FenceWork work, @Nullable HostId takeOverFrom) {
        this.s = s;
        this.known = known;
        this.work = work;
        this.takeOverFrom = takeOverFrom;
        mailbox = new Mailbox(s, work);
        promises = new Promises(s, work, known.witnesses);
        ladder = new Ladder(s, known, work, promises);
    }

    void advance(long nowNs, Out out) {
        if (work.stage == FenceWork.Stage.LOCK && s.detector.isNearlySuspected(work.suspect, nowNs) && isAhead(nowNs)) {
            return;
        }
        work.wasSeen |= !s.detector.isSuspected(work.suspect);
        if (ladder.tryEarly(nowNs, out)) {
            return;
        }
        // A withdrawn claim must have cost nothing, so the end of an SSH attempt is awaited.
        if (!work.hasReached(FenceWork.Stage.PROVING) && !ladder.mayBeKilling(nowNs)) {
            Optional<String> why = reasonToGiveUp(nowNs);
            if (why.isPresent()) {
                giveUp(why.get(), nowNs, out);
                return;
            }
        }
        renewLock(nowNs, out);
        switch (work.stage) {
            case LOCK -> {
                if (nowNs - work.sinceNs >= (locked ? ASK_AGAIN_NS : LOCK_WAIT_NS)) {
                    askOpinions(nowNs, out);
                }
            }
            case OPINIONS -> weighOpinions(nowNs, out);
            case PROMISING -> collectPromises(nowNs, out);
            case CLIMBING -> ladder.climb(nowNs, out);
            default -> {}
        }
    }

    // --- step 1: the lock

    /** The lock saves work and carries no safety: without an answer the attempt goes on, and the claim decides. */
    void lockAnswered(LockAnswer answer, long nowNs, Out out) {
        if (work.stage != FenceWork.Stage.LOCK) {
            return;
        }
        if (answer == LockAnswer.HELD_ELSEWHERE && !isLockStuck(nowNs)) {
            end(CellRefusal.LOCK_HELD.code(), "another host is fencing it", nowNs, out);
            return;
        }
        locked = answer == LockAnswer.ACQUIRED;
        lockedNs = nowNs;
        if (locked && isAhead(nowNs)) {
            s.replica.prepare();
        }
        askOpinions(nowNs, out);
    }

    /** Whether the proof by power is in sight, and each storage round that it takes would delay the failover. */
    private boolean isAhead(long nowNs) {
        return s.workers.slowRoundNs() > 0 && known.devices.reportedOffLately(work.suspect, work.incarnation, nowNs);
    }

    /** A second status that is about to come is awaited, because a proof after the claim takes a change of its own. */
    private void askOpinions(long nowNs, Out out) {
        if (isAhead(nowNs)
                && (!s.detector.isSuspected(work.suspect)
                        || known.devices.isProofImminent(work.suspect, work.incarnation, nowNs))) {
            return;
        }
        work.enter(FenceWork.Stage.OPINIONS, nowNs);
        for (HostId peer : s.others(work.suspect)) {
            if (!StandInVotes.ask(s, work, peer, nowNs, out)) {
                out.command(new PeerCommand.AskOpinion(peer, work.id, work.suspect, work.incarnation));
            }
        }
    }

    /** Whether the lock's holder has had the time to decide a claim in this suspicion, and has not. */
    private boolean isLockStuck(long nowNs) {
        long suspectedNs = Objects.requireNonNullElse(s.detector.suspectedSinceNs(work.suspect), nowNs);
        long sinceNs = known.attempts.lockRefused(work.suspect, suspectedNs, nowNs);
        return nowNs - sinceNs > s.timing.suspectNs() + OPINION_WAIT_NS + s.workers.sightingDelayNs();
    }

    /** The lock stays with a claimer for as long as its storages and peers answer it. */
    private void renewLock(long nowNs, Out out) {
        boolean due = locked && nowNs - lockedNs >= s.timing.suspectNs();
        if (due && known.witnesses.unfit(work.suspect, nowNs).isEmpty()) {
            lockedNs = nowNs;
            out.command(new LocalCommand.TakeLock(work.id, work.suspect));
        }
    }

    void releaseLock(Out out) {
        if (locked) {
            out.command(new LocalCommand.ReleaseLock(work.id, work.suspect));
        }
    }

    // --- step 2: second opinions

    void opinionGiven(PeerObservation.OpinionGiven given, long nowNs, Out out) {
        if (given.distrustsDevice()) {
            known.devices.trust.peerDistrusts(work.suspect, work.incarnation);
        }
        if (work.stage == FenceWork.Stage.OPINIONS) {
            opinions.put(given.peer(), given.opinion());
            answered.add(given.peer());
            weighOpinions(nowNs, out);
        }
    }

    /** A datagram may be late, so it counts only for the very question or claim that it names. */
    void voted(PeerMessage.Vote vote, long nowNs, Out out) {
        if (vote.token().isEmpty() && work.stage == FenceWork.Stage.OPINIONS && vote.askedNs() == work.sinceNs) {
            opinions.put(vote.from(), vote.opinion());
            weighOpinions(nowNs, out);
        } else if (vote.token().filter(token -> token.equals(work.token)).isPresent()
                && !promises.byPeer().containsKey(vote.from())) {
            promiseGiven(
                    new PeerObservation.PromiseGiven(vote.from(), work.id, StandInVotes.promise(vote)), nowNs, out);
        }
    }

    void callFailed(PeerObservation.PeerCallFailed failed) {
        if (work.stage == FenceWork.Stage.OPINIONS) {
            opinions.putIfAbsent(failed.peer(), Opinion.UNFIT);
        }
        work.detail = "host " + failed.peer() + ": " + failed.detail();
    }

    private void weighOpinions(long nowNs, Out out) {
        if (opinions.containsValue(Opinion.SEEN)) {
            known.leases.seenByPeer(work.suspect, nowNs);
            if (mayPeerLag(nowNs)) {
                opinions.clear();
                answered.clear();
                work.enter(FenceWork.Stage.LOCK, nowNs);
            } else {
                end(CellRefusal.SEEN_BY_PEER.code(), "a peer still sees it", nowNs, out);
            }
            known.confirmations.drop(work.suspect, CellRefusal.HOST_SEEN.code(), "another host sees it", out);
            return;
        }
        boolean allAnswered = opinions.size() >= s.others(work.suspect).size();
        boolean waitIsOver = allAnswered || nowNs - work.sinceNs >= OPINION_WAIT_NS;
        int silent = 1 + Collections.frequency(opinions.values(), Opinion.SILENT);
        int needed = Quorum.blocking(known.witnesses.of(work.suspect).size());
        // Even an unfit peer says so if it sees the suspect, so every answer counts beside the device's report.
        if (known.devices.reportedOffLately(work.suspect, work.incarnation, nowNs)
                && known.witnesses.sufficeForPowerProof(work.suspect, answered, waitIsOver)) {
            work.powerOnly |= silent < needed;
        } else if (!waitIsOver) {
            return;
        } else if (silent < needed) {
            known.devices.lookAgain(work.suspect, nowNs);
            String why = "only " + silent + " of the " + needed + " required hosts confirm its silence";
            end(CellRefusal.TOO_FEW_OPINIONS.code(), why, nowNs, out);
            return;
        }
        claim(nowNs, out);
    }

    /** A peer may have read the last beat a round later. This host then keeps lock and ballot, and asks all again. */
    private boolean mayPeerLag(long nowNs) {
        Long sinceNs = s.detector.suspectedSinceNs(work.suspect);
        return locked && isAhead(nowNs) && sinceNs != null && nowNs - sinceNs < 2 * s.workers.slowRoundNs();
    }

    // --- step 3: the claim

    private void claim(long nowNs, Out out) {
        Optional<Proof> proof = takeOverFrom == null ? ladder.proofBeforeClaim(nowNs) : Optional.empty();
        if (proof.isPresent()) {
            work.enter(FenceWork.Stage.PROVING, nowNs);
            s.replica.submit(
                    new RecordChange.OpenProven(known.storm.claim(work.suspect, work.incarnation, nowNs), proof.get()),
                    new FenceRequest.ProvenClaimWanted(work.suspect, work.id),
                    nowNs);
            return;
        }
        RecordChange change;
        if (takeOverFrom != null) {
            Optional<Claim> open = s.record().orElseThrow().openClaimOn(work.suspect, work.incarnation);
            if (open.isEmpty()) {
                String why = "the fence claim closed before this host could take it over";
                end(CellRefusal.CLAIM_LOST.code(), why, nowNs, out);
                return;
            }
            change =
                    new RecordChange.TakeOver(open.get().token(), takeOverFrom, s.self(), s.local.requireIncarnation());
        } else {
            change = known.storm.claim(work.suspect, work.incarnation, nowNs);
        }
        work.enter(FenceWork.Stage.CLAIMING, nowNs);
        s.replica.submit(change, new FenceRequest.ClaimWanted(work.suspect, work.id), nowNs);
    }

    void claimDecided(CellRecord record, long nowNs, Out out) {
        Optional<Claim> claim = record.host(work.suspect)
                .flatMap(entry -> record.openClaimOn(work.suspect, entry.incarnation()))
                .filter(open -> open.claimer().equals(s.self()));
        if (claim.isEmpty()) {
            end(CellRefusal.CLAIM_LOST.code(), "the fence claim is no longer open", nowNs, out);
            return;
        }
        FenceToken token = claim.get().token();
        work.token = token;
        work.claimVersion = record.version();
        out.event(
                takeOverFrom == null
                        ? new JournalEvent.ClaimDecided(token, work.suspect, work.incarnation)
                        : new JournalEvent.ClaimTakenOver(token, work.suspect, takeOverFrom));
        work.enter(FenceWork.Stage.MAILING, nowNs);
        if (!ladder.mayFence(nowNs)) {
            work.detail = work.powerOnly
                    ? "waiting for its fence device to report off again"
                    : s.detector
                                    .terms(work.suspect, work.incarnation)
                                    .filter(shown -> shown.terms().shutdownNs() > 0)
                                    .isPresent()
                            ? "waiting for its lease to expire, and then for its guests to shut down"
                            : "waiting for its lease to expire";
        }
    }

    void provenClaimDecided(CellRecord record, Out out) {
        releaseLock(out);
        ended = true;
        record.standingClaimOn(work.suspect, work.incarnation)
                .ifPresent(claim ->
                        out.event(new JournalEvent.ClaimDecided(claim.token(), work.suspect, work.incarnation)));
    }

    void claimRefused(RegisterOutcome.Refused refused, long nowNs, Out out) {
        String code = refused.code().equals(StormLimit.CODE)
                ? known.storm.code(work.suspect, work.incarnation)
                : refused.code();
        String why = code.equals(refused.code()) ? refused.detail() : "fencing begins when its lease has expired";
        end(code, why, nowNs, out);
    }

    // --- step 4: the mailbox

    /** The mail that this storage still needs. */
    Optional<MailEntry> nextMail(StorageId storage, long nowNs) {
        return switch (work.stage) {
            case MAILING -> ladder.mayFence(nowNs) ? mailbox.missing(storage, MailStage.HOLD) : Optional.empty();
            case RAISING, CLIMBING -> mailbox.missing(storage, MailStage.EXECUTE);
            default -> Optional.empty();
        };
    }

    /** The mail was written, and the suspect's slot read after it. {@code before} is what the worker showed so far. */
    void mailWritten(
            StorageId storage, MailStage mail, Optional<Sighting> before, Slot<Beat> slot, long nowNs, Out out) {
        if (mailbox.showsNewBeat(before, slot) && !work.hasReached(FenceWork.Stage.CLIMBING)) {
            giveUp("it wrote a new heartbeat to storage " + storage, nowNs, out);
            return;
        }
        mailbox.written(storage, mail);
        if (work.stage == FenceWork.Stage.MAILING && mailbox.isOnMajority(MailStage.HOLD)) {
            out.event(new JournalEvent.MailboxRaised(work.requireToken(), work.suspect, "hold"));
            beginPromises(nowNs, out);
        } else if (work.stage == FenceWork.Stage.RAISING && mailbox.isOnMajority(MailStage.EXECUTE)) {
            out.event(new JournalEvent.MailboxRaised(work.requireToken(), work.suspect, "execute"));
            ladder.begin(nowNs);
        }
    }

    // --- step 5: promises

    private void beginPromises(long nowNs, Out out) {
        work.enter(FenceWork.Stage.PROMISING, nowNs);
        Claim claim = s.record().orElseThrow().claim(work.requireToken()).orElseThrow();
        s.witness.bindSelf(claim, work.claimVersion, out);
        collectPromises(nowNs, out);
    }

    private void collectPromises(long nowNs, Out out) {
        if (promises.mayBeBlocked(ladder.isConfirmedDead()) && promises.isAgreed()) {
            work.enter(FenceWork.Stage.RAISING, nowNs);
            return;
        }
        promises.ask(nowNs, out);
        // Hosts that failed together are proven by a host that knows them to be off, and that may be a peer.
        if (nowNs - work.sinceNs >= s.timing.suspectNs()) {
            ladder.accept(ladder.power.checkUsable(), nowNs, out);
        }
    }

    void promiseGiven(PeerObservation.PromiseGiven given, long nowNs, Out out) {
        if (work.token == null) {
            return;
        }
        switch (given.answer().kind()) {
            case SEEN -> {
                String why = "host " + given.peer() + " sees it";
                known.confirmations.drop(work.suspect, CellRefusal.HOST_SEEN.code(), why, out);
                if (!work.hasReached(FenceWork.Stage.CLIMBING)) {
                    giveUp(why, nowNs, out);
                }
            }
            case REFUSED -> work.detail = "host " + given.peer() + " refused to stop renewing its lease";
            case PROMISED -> {
                promises.add(given, nowNs, out);
                if (work.stage == FenceWork.Stage.PROMISING) {
                    collectPromises(nowNs, out);
                }
            }
        }
    }

    // --- ends without a proof

    private Optional<String> reasonToGiveUp(long nowNs) {
        if (work.wasSeen) {
            return Optional.of("this host sees it again");
        }
        if (known.witnesses.abstains(work.suspect) && !ladder.power.isCalling()) {
            return Optional.of(s.context.whyShadow());
        }
        if (work.powerOnly && !known.devices.reportsOff(work.suspect, work.incarnation)) {
            return Optional.of("its fence device no longer reports it as off");
        }
        // A host that shuts down rarely has time for the proof, and may not record its own end beside an open claim.
        // A power intent stays, because it cannot be withdrawn.
        if (s.local.goesDown() && !ladder.power.isCalling() && !ladder.intent.isHeld()) {
            return Optional.of("this host is shutting down");
        }
        return isUnfitForLong(nowNs)
                ? Optional.of("this host has been unable to fence for too long")
                : Optional.empty();
    }

    /** A claimer that is cut off from its peers and still beats is no suspect of theirs, so none would take over. */
    private boolean isUnfitForLong(long nowNs) {
        boolean unfit = work.token != null
                && !ladder.power.isCalling()
                && known.witnesses.unfit(work.suspect, nowNs).isPresent()
                && !(ladder.power.awaitsSecondStatus() && known.witnesses.isFitForPowerProof(work.suspect, nowNs))
                && !ladder.needsOnlyTime(nowNs);
        unfitNs = unfit ? Math.min(unfitNs, nowNs) : Long.MAX_VALUE;
        return unfit && nowNs - unfitNs > OrphanClaims.UNFIT_SUSPICIONS * s.detector.suspectNs(work.suspect);
    }

    /** Withdraws a claim that is decided. One that is being decided is withdrawn in a later step. */
    private void giveUp(String why, long nowNs, Out out) {
        if (work.token != null) {
            ladder.withdraw(why, nowNs, out);
        } else if (work.stage != FenceWork.Stage.CLAIMING) {
            end("seen", why, nowNs, out);
        }
    }

    private void end(String code, String why, long nowNs, Out out) {
        releaseLock(out);
        ended = true;
        known.attempts.postpone(work.suspect, nowNs + s.timing.beatNs());
        known.attempts.refused(work.suspect, code + ": " + why);
        out.event(new JournalEvent.AttemptEnded(work.suspect, code, why));
    }

    boolean hasEnded() {
        return ended;
    }

    /** Whether the record shows that the claim is closed or superseded, or belongs to another host. */
    boolean isOverIn(CellRecord record) {
        return work.token != null
                && record.claim(work.token)
                        .filter(claim -> claim.isOpen() && claim.claimer().equals(s.self()))
                        .filter(claim -> !record.isSuperseded(claim))
                        .isEmpty();
    }
}
