package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.network.PeerView;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;

/** How a claim is taken back: a withdrawn one is spent and has cost the host nothing (rule 8). */
final class Withdrawal {
    private static final int UNFIT_SUSPICIONS = 2;

    private Withdrawal() {}

    /** A sign of life: withdraw what was decided, forget what was not. */
    static void seen(FencingState s, FenceWork work, String why, long nowNs, Out out) {
        if (work.token == null && work.stage != FenceWork.Stage.CLAIMING) {
            Declaration.end(s, work, "seen", why, nowNs, out);
        } else if (work.token != null && work.stage != FenceWork.Stage.WITHDRAWING) {
            work.enter(FenceWork.Stage.WITHDRAWING, nowNs);
            work.detail = why;
            out.event(new JournalEvent.AttemptEnded(work.suspect, "seen", why));
            s.witness.releaseSelf(work.token, out);
            s.replica.submit(
                    new RecordChange.Withdraw(work.token, s.self(), work.hasStruck()),
                    new FenceRequest.WithdrawWanted(work.token),
                    nowNs);
        }
    }

    /**
     * Whether a claimer has been unfit to judge for so long that others shall have the claim: one that is cut off from
     * its peers and still beats is no suspect of theirs, so they would leave it to him for ever.
     */
    static boolean isUseless(FencingState s, FenceWork work, long nowNs) {
        boolean unfit = work.token != null
                && !work.power.running
                && s.unfit(work.suspect, nowNs).isPresent()
                && !Ladder.needsOnlyTime(s, work, nowNs);
        work.unfitNs = unfit ? Math.min(work.unfitNs, nowNs) : Long.MAX_VALUE;
        return unfit && nowNs - work.unfitNs > UNFIT_SUSPICIONS * s.detector.suspectNs(work.suspect);
    }

    /**
     * A host that is shut down mostly has no time for the proof, and may not say that it has ended beside a claim of
     * its own: who is left would wait for both (decision 0202). A power intent is nobody else's to go on with.
     */
    static boolean isLeftToOthers(FencingState s, FenceWork work) {
        return s.local.goesDown() && !work.power.running && !PowerIntents.isHeld(s, work);
    }

    /**
     * Claims that nobody goes on with. One of an earlier process of this host is taken back: on a host that is seen
     * well, or since this one runs in mode shadow. One of a claimer that is silent or gone, on a host that is seen, is
     * taken over, to be taken back next: the claimed host cannot renew its lease, and so neither do it itself nor
     * judge its claimer (decision 0191).
     */
    static void orphans(FencingState s, long nowNs) {
        if (!s.lease.lives(nowNs)) {
            return;
        }
        boolean shadow = s.config.reaction().shadow();
        CellRecord record = s.record().orElseThrow();
        if (nowNs - s.facts.processStartNs() <= 2 * s.timing.suspectNs()) {
            s.facts.record().filter(left -> !shadow).ifPresent(left -> handOn(s, left, record, nowNs));
            return;
        }
        for (Claim claim : record.claims()) {
            if (claim.stage() != ClaimStage.CLAIMED || s.works.containsKey(claim.suspect())) {
                continue;
            }
            boolean seen = s.detector.isSeen(claim.suspect(), claim.incarnation(), nowNs);
            if (claim.claimer().equals(s.self())) {
                if (seen || shadow || isUseless(s, claim, nowNs)) {
                    once(s, claim, !seen, nowNs);
                }
            } else if (seen && !shadow && isLeft(s, claim, record, nowNs)) {
                once(
                        s,
                        new RecordChange.TakeOver(claim.token(), claim.claimer(), s.self(), s.local.requireLife()),
                        new FenceRequest.OrphanWanted(claim.token(), claim.claimer()),
                        nowNs);
            }
        }
    }

    /**
     * What an earlier process of this host worked on goes to a sibling, once: this one has seen no silence, so it would
     * count from its own start, and from the next one again where agents come and go (decision 0110).
     */
    private static void handOn(FencingState s, CellRecord left, CellRecord record, long nowNs) {
        for (Claim claim : left.claims()) {
            boolean mine =
                    claim.stage() == ClaimStage.CLAIMED && claim.claimer().equals(s.self());
            if (!mine || !record.claims().contains(claim) || s.nextAttemptNs.containsKey(claim.suspect())) {
                continue;
            }
            s.peers.all().stream()
                    .filter(peer -> !peer.host().equals(claim.suspect()) && isWorking(s, peer, record, nowNs))
                    .findFirst()
                    .ifPresent(peer -> {
                        s.nextAttemptNs.put(claim.suspect(), nowNs + 2 * s.timing.suspectNs());
                        Incarnation life =
                                record.host(peer.host()).orElseThrow().incarnation();
                        once(
                                s,
                                new RecordChange.TakeOver(claim.token(), s.self(), peer.host(), life),
                                new FenceRequest.OrphanWanted(claim.token(), s.self()),
                                nowNs);
                    });
        }
    }

    private static boolean isWorking(FencingState s, PeerView peer, CellRecord record, long nowNs) {
        return nowNs - peer.lastAckFromNs() < s.timing.suspectNs()
                && peer.request() != null
                && peer.request().terms().action() != SelfFenceAction.SHADOW
                && RecordView.isPresent(record, peer.host())
                && record.isJoined(peer.host(), peer.request().incarnation());
    }

    /** Of a claim that an earlier process of this host opened, once no shell of that one is out any more. */
    private static boolean isUseless(FencingState s, Claim claim, long nowNs) {
        long patienceNs = UNFIT_SUSPICIONS * s.detector.suspectNs(claim.suspect())
                + s.config.ladder().shellTimeout().toNanos();
        return nowNs - s.facts.processStartNs() > patienceNs
                && s.unfit(claim.suspect(), nowNs).isPresent();
    }

    private static boolean isLeft(FencingState s, Claim claim, CellRecord record, long nowNs) {
        return Declaration.isFree(s, claim, record, nowNs)
                && s.unfit(claim.claimer(), nowNs).isEmpty();
    }

    /** @param struck VMs may have ended under the claim: the storm guard goes on counting it */
    static void once(FencingState s, Claim claim, boolean struck, long nowNs) {
        once(
                s,
                new RecordChange.Withdraw(claim.token(), s.self(), struck),
                new FenceRequest.WithdrawWanted(claim.token()),
                nowNs);
    }

    /** Unless that is being decided already. */
    private static void once(FencingState s, RecordChange change, FenceRequest why, long nowNs) {
        if (!s.replica.isPending(why)) {
            s.replica.submit(change, why, nowNs);
        }
    }
}
