package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Declaring (S, i) fenced, stage by stage: lock, second opinions, claim, mailbox, promises, execute, ladder, proof. A
 * sign of life before the proof withdraws the claim; a withdrawn claim has cost the host nothing.
 */
final class Declaration {
    /** Opinions that did not come by then do not come. */
    static final long OPINION_WAIT_NS = 1_800 * Timing.MILLI;

    static final long LOCK_WAIT_NS = 600 * Timing.MILLI;

    private Declaration() {}

    static void progress(FencingState s, long nowNs, Out out) {
        if (s.record().isEmpty()) {
            return;
        }
        SelfDefence.progress(s, nowNs);
        OperatorWord.progress(s, nowNs, out);
        for (HostId suspect : s.detector.suspects()) {
            if (!s.works.containsKey(suspect)) {
                maybeBegin(s, suspect, nowNs, out);
            }
        }
        if (!s.works.isEmpty()) {
            new ArrayList<>(s.works.values()).forEach(work -> advance(s, work, nowNs, out));
        }
        Withdrawal.orphans(s, nowNs);
        PowerLooks.progress(s, nowNs);
        PowerLooks.lookAtSilent(s, nowNs, out);
        PowerIntents.progress(s, nowNs, out);
    }

    private static void maybeBegin(FencingState s, HostId suspect, long nowNs, Out out) {
        if (s.local.goesDown() || nowNs < s.nextAttemptNs.getOrDefault(suspect, Timing.NEVER)) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        HostEntry entry = record.host(suspect).orElseThrow();
        Optional<Claim> standing = record.standingClaimOn(suspect, entry.incarnation());
        if (standing.isPresent() && !isFree(s, standing.get(), record, nowNs)) {
            s.lockRefusedNs.remove(suspect);
            s.lastRefusal.computeIfPresent(suspect, (host, why) -> why.startsWith(StormLimit.CODE) ? null : why);
            return;
        }
        if (isStormBound(s, entry, nowNs)) {
            return;
        }
        Optional<String> unfit = s.unfit(suspect, nowNs);
        if (unfit.isPresent()) {
            s.lastRefusal.put(suspect, "this host cannot fence it: " + unfit.get());
            s.replica.readAgain(nowNs);
            return;
        }
        if (s.config.reaction().shadow()) {
            Long sinceNs = s.detector.suspectedSinceNs(suspect);
            if (!Objects.equals(s.shadowTold.put(suspect, sinceNs), sinceNs)) {
                out.event(new JournalEvent.WouldHave(s.self(), "claim " + suspect, "mode is shadow"));
            }
            return;
        }
        FenceWork work = new FenceWork(s.nextId(), suspect, entry.incarnation(), nowNs);
        standing.ifPresent(claim -> work.takeOverFrom = claim.claimer());
        s.works.put(suspect, work);
        s.lastRefusal.remove(suspect);
        out.command(new LocalCommand.TakeLock(work.id, suspect));
    }

    /** Once the storm guard has refused, the next attempt waits until it would pass. The alert stands meanwhile. */
    private static boolean isStormBound(FencingState s, HostEntry entry, long nowNs) {
        boolean refused = s.lastRefusal
                .getOrDefault(entry.host(), "")
                .startsWith(stormCode(s, entry.host(), entry.incarnation()));
        return refused && s.local.isJoined() && StormLimit.refuses(s, entry.host(), entry.incarnation(), nowNs);
    }

    private static String stormCode(FencingState s, HostId suspect, Incarnation life) {
        return StormLimit.endsWithLease(s, suspect, life) ? CellRefusal.LEASE_RUNNING.code() : StormLimit.CODE;
    }

    /** An open claim is taken up by its own claimer's next process, or when its claimer went silent or lives anew. */
    static boolean isFree(FencingState s, Claim claim, CellRecord record, long nowNs) {
        if (claim.stage() != ClaimStage.CLAIMED) {
            return false;
        }
        // A claimer that has lost its storages or its agent can end nothing, though its peers hear it.
        long patienceNs = s.detector.suspectNs(claim.claimer()) + s.lanes.sightingDelayNs();
        boolean silent = s.detector.isSuspected(claim.claimer())
                || s.detector.storageAge(claim.claimer(), claim.claimerIncarnation(), nowNs) >= patienceNs;
        boolean mine = claim.claimer().equals(s.self());
        return mine || silent || !record.isJoined(claim.claimer(), claim.claimerIncarnation());
    }

    private static void advance(FencingState s, FenceWork work, long nowNs, Out out) {
        work.wasSeen |= !s.detector.isSuspected(work.suspect);
        PowerRung.early(s, work, nowNs, out);
        if (PillProof.isProof(s, work) && PowerRung.mayProve(s, work, nowNs)) {
            Ladder.prove(s, work, PillProof.proof(work), nowNs);
            return;
        }
        // A shell that is there already may have killed: its end is awaited, for a withdrawn claim costs nothing.
        boolean proves = work.stage.ordinal() >= FenceWork.Stage.PROVING.ordinal();
        boolean shellWorks = work.hasShell(nowNs) || work.power.deferred != null || LentShells.isOutFor(s, work);
        if (work.wasSeen && !proves && !shellWorks) {
            Withdrawal.seen(s, work, "this host sees it again", nowNs, out);
            return;
        }
        if (!proves && !shellWorks && Withdrawal.isLeftToOthers(s, work)) {
            Withdrawal.seen(s, work, "this host is shutting down", nowNs, out);
            return;
        }
        if (!proves && !shellWorks && Withdrawal.isUseless(s, work, nowNs)) {
            Withdrawal.seen(s, work, "this host has been unable to fence for too long", nowNs, out);
            return;
        }
        renewLock(s, work, nowNs, out);
        switch (work.stage) {
            case LOCK -> {
                if (nowNs - work.sinceNs >= LOCK_WAIT_NS) {
                    locked(s, work, LockAnswer.UNAVAILABLE, nowNs, out);
                }
            }
            case OPINIONS -> opinionsDue(s, work, nowNs, out);
            case PROMISING -> PromiseCollecting.due(s, work, nowNs, out);
            case CLIMBING -> Ladder.climb(s, work, nowNs, out);
            default -> {}
        }
    }

    /** The lock stays with a claimer for as long as its storages and peers answer it. */
    private static void renewLock(FencingState s, FenceWork work, long nowNs, Out out) {
        boolean due = work.locked && nowNs - work.lockedNs >= s.timing.suspectNs();
        if (due && s.unfit(work.suspect, nowNs).isEmpty()) {
            work.lockedNs = nowNs;
            out.command(new LocalCommand.TakeLock(work.id, work.suspect));
        }
    }

    /** Whether the lock's holder has had the time to decide a claim in this suspicion, and has not. */
    private static boolean isLockStuck(FencingState s, HostId suspect, long nowNs) {
        long suspectedNs = Objects.requireNonNullElse(s.detector.suspectedSinceNs(suspect), nowNs);
        long sinceNs = s.lockRefusedNs.merge(suspect, nowNs, (first, now) -> first < suspectedNs ? now : first);
        return nowNs - sinceNs > s.timing.suspectNs() + OPINION_WAIT_NS + s.lanes.sightingDelayNs();
    }

    static void lockAnswered(FencingState s, EffectObservation.LockAnswered answered, long nowNs, Out out) {
        byId(s, answered.work()).ifPresent(work -> {
            if (work.stage == FenceWork.Stage.LOCK) {
                locked(s, work, answered.answer(), nowNs, out);
            }
        });
    }

    /** The lock saves work and carries no safety: without an answer the attempt goes on, and the claim decides. */
    private static void locked(FencingState s, FenceWork work, LockAnswer answer, long nowNs, Out out) {
        if (answer == LockAnswer.HELD_ELSEWHERE && !isLockStuck(s, work.suspect, nowNs)) {
            end(s, work, CellRefusal.LOCK_HELD.code(), "another host is fencing it", nowNs, out);
            return;
        }
        work.locked = answer == LockAnswer.ACQUIRED;
        work.lockedNs = nowNs;
        work.enter(FenceWork.Stage.OPINIONS, nowNs);
        for (HostId peer : others(s, work)) {
            out.command(new PeerCommand.AskOpinion(peer, work.id, work.suspect, work.life));
        }
    }

    /** Counted hosts besides this one and the suspect that may answer. */
    static List<HostId> others(FencingState s, FenceWork work) {
        CellRecord record = s.record().orElseThrow();
        return record.counted().stream()
                .filter(host -> !host.equals(s.self()) && !host.equals(work.suspect))
                .filter(host -> !EndedLives.isEnded(record, host))
                .toList();
    }

    static void opinion(FencingState s, PeerObservation.OpinionGiven given, long nowNs, Out out) {
        byId(s, given.work()).ifPresent(work -> {
            if (work.stage == FenceWork.Stage.OPINIONS) {
                work.opinions.put(given.peer(), given.opinion());
                opinionsDue(s, work, nowNs, out);
            }
        });
    }

    private static void opinionsDue(FencingState s, FenceWork work, long nowNs, Out out) {
        if (work.opinions.containsValue(Opinion.SEEN)) {
            s.seenByPeerNs.put(work.suspect, nowNs);
            end(s, work, CellRefusal.SEEN_BY_PEER.code(), "a peer still sees it", nowNs, out);
            OperatorWord.drop(s, work.suspect, CellRefusal.HOST_SEEN.code(), "another host sees it", out);
            return;
        }
        CellRecord record = s.record().orElseThrow();
        long silent = 1
                + work.opinions.values().stream()
                        .filter(o -> o == Opinion.SILENT)
                        .count();
        boolean allAnswered = work.opinions.size() >= others(s, work).size();
        boolean timeUp = nowNs - work.sinceNs >= OPINION_WAIT_NS;
        if (!allAnswered && !timeUp) {
            return;
        }
        int needed =
                Quorum.blocking(OperatorWord.witnesses(s, work.suspect, record).size());
        if (silent < needed) {
            end(
                    s,
                    work,
                    CellRefusal.TOO_FEW_OPINIONS.code(),
                    "only " + silent + " of the " + needed + " required hosts confirm its silence",
                    nowNs,
                    out);
            return;
        }
        claim(s, work, nowNs, out);
    }

    private static void claim(FencingState s, FenceWork work, long nowNs, Out out) {
        CellRecord record = s.record().orElseThrow();
        RecordChange change;
        if (work.takeOverFrom != null) {
            Optional<Claim> open = record.openClaimOn(work.suspect, work.life);
            if (open.isEmpty()) {
                end(
                        s,
                        work,
                        CellRefusal.CLAIM_LOST.code(),
                        "the fence claim closed before this host could take it over",
                        nowNs,
                        out);
                return;
            }
            change = new RecordChange.TakeOver(open.get().token(), work.takeOverFrom, s.self(), s.local.requireLife());
        } else {
            change = StormLimit.claim(s, work.suspect, work.life, nowNs);
        }
        work.enter(FenceWork.Stage.CLAIMING, nowNs);
        s.replica.submit(change, new FenceRequest.ClaimWanted(work.suspect, work.id), nowNs);
    }

    static void claimed(FencingState s, FenceRequest.ClaimWanted wanted, CellRecord record, long nowNs, Out out) {
        Optional<FenceWork> found = byId(s, wanted.work());
        Optional<Claim> claim = record.host(wanted.suspect())
                .flatMap(entry -> record.openClaimOn(wanted.suspect(), entry.incarnation()))
                .filter(open -> open.claimer().equals(s.self()));
        if (found.isEmpty() || claim.isEmpty()) {
            found.ifPresent(work ->
                    end(s, work, CellRefusal.CLAIM_LOST.code(), "the fence claim is no longer open", nowNs, out));
            return;
        }
        FenceWork work = found.get();
        work.token = claim.get().token();
        work.claimVersion = record.version();
        out.event(
                work.takeOverFrom == null
                        ? new JournalEvent.ClaimDecided(work.token, work.suspect, work.life)
                        : new JournalEvent.ClaimTakenOver(work.token, work.suspect, work.takeOverFrom));
        work.enter(FenceWork.Stage.MAILING, nowNs);
        if (!SuspectLease.mayFence(s, work, nowNs)) {
            work.detail = "waiting for its lease to expire";
        }
    }

    static void claimRefused(
            FencingState s, FenceRequest.ClaimWanted wanted, RegisterOutcome.Refused refused, long nowNs, Out out) {
        byId(s, wanted.work()).ifPresent(work -> {
            String code =
                    refused.code().equals(StormLimit.CODE) ? stormCode(s, work.suspect, work.life) : refused.code();
            String why = code.equals(refused.code()) ? refused.detail() : "fencing begins when its lease has expired";
            end(s, work, code, why, nowNs, out);
        });
    }

    static void callFailed(FencingState s, PeerObservation.PeerCallFailed failed, long nowNs) {
        byId(s, failed.work()).ifPresent(work -> {
            if (work.stage == FenceWork.Stage.OPINIONS) {
                work.opinions.putIfAbsent(failed.peer(), Opinion.UNFIT);
            }
            work.detail = "host " + failed.peer() + ": " + failed.detail();
        });
    }

    static void end(FencingState s, FenceWork work, String code, String why, long nowNs, Out out) {
        work.releaseLock(out);
        s.works.remove(work.suspect);
        s.nextAttemptNs.put(work.suspect, nowNs + s.timing.beatNs());
        s.lastRefusal.put(work.suspect, code + ": " + why);
        out.event(new JournalEvent.AttemptEnded(work.suspect, code, why));
    }

    static Optional<FenceWork> byId(FencingState s, long id) {
        return s.works.values().stream().filter(work -> work.id == id).findFirst();
    }
}
