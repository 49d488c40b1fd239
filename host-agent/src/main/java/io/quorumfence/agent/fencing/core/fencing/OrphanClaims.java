package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.function.Predicate;

/** Withdraws or hands on fence claims that their claimer has left, since they keep a live host from renewing. */
final class OrphanClaims {
    /** A claimer that is unfit for so many suspicion times gives its claim up. */
    static final int UNFIT_SUSPICIONS = 2;

    private final FencingContext s;
    private final AttemptLog attempts;
    private final Witnesses witnesses;

    OrphanClaims(FencingContext s, AttemptLog attempts, Witnesses witnesses) {
        this.s = s;
        this.attempts = attempts;
        this.witnesses = witnesses;
    }

    /** An open claim is taken up by its own claimer's next process, or when its claimer went silent or lives anew. */
    boolean isFree(Claim claim, CellRecord record, long nowNs) {
        boolean mine = claim.claimer().equals(s.self());
        // A host abandons its own intent before it claims again.
        if (!claim.isOpen() || (mine && claim.stage() == ClaimStage.POWER_INTENT)) {
            return false;
        }
        // A claimer that has lost its storages or its agent can end nothing, though its peers hear it.
        long patienceNs = s.detector.suspectNs(claim.claimer()) + s.workers.sightingDelayNs();
        boolean silent = s.detector.isSuspected(claim.claimer())
                || s.detector.storageAge(claim.claimer(), claim.claimerIncarnation(), nowNs) >= patienceNs;
        return mine || silent || !record.isJoined(claim.claimer(), claim.claimerIncarnation());
    }

    /**
     * Claims that nobody goes on with. One of an earlier process of this host is taken back: on a host that is seen
     * well, or since this one runs in mode shadow. One of a claimer that is silent or gone, on a host that is seen, is
     * taken over, to be taken back next: the claimed host cannot renew its lease, and without its storages it cannot
     * withdraw the claim itself.
     */
    void progress(Predicate<HostId> workedOn, long nowNs) {
        if (!s.lease.lives(nowNs)) {
            return;
        }
        boolean shadow = s.context.isShadow();
        CellRecord record = s.record().orElseThrow();
        if (nowNs - s.facts.processStartNs() <= 2 * s.timing.suspectNs()) {
            s.facts.record().filter(left -> !shadow).ifPresent(left -> handOn(left, record, nowNs));
            return;
        }
        for (Claim claim : record.claims()) {
            if (claim.stage() != ClaimStage.CLAIMED || workedOn.test(claim.suspect())) {
                continue;
            }
            boolean seen = s.detector.isSeen(claim.suspect(), claim.incarnation(), nowNs);
            if (claim.claimer().equals(s.self())) {
                if (seen || shadow || isUseless(claim, nowNs)) {
                    withdraw(claim, !seen, nowNs);
                }
            } else if (seen && !s.config.reaction().shadow() && isLeft(claim, record, nowNs)) {
                s.submitOnce(
                        new RecordChange.TakeOver(
                                claim.token(), claim.claimer(), s.self(), s.local.requireIncarnation()),
                        new FenceRequest.OrphanWanted(claim.token(), claim.claimer()),
                        nowNs);
            }
        }
    }

    /**
     * What an earlier process of this host worked on goes to a sibling, once: this one has seen no silence, so it would
     * count from its own start, and from the next one again where agents come and go (decision 0110).
     */
    private void handOn(CellRecord left, CellRecord record, long nowNs) {
        for (Claim claim : left.claims()) {
            boolean mine =
                    claim.stage() == ClaimStage.CLAIMED && claim.claimer().equals(s.self());
            if (!mine || !record.claims().contains(claim) || attempts.wasEverPostponed(claim.suspect())) {
                continue;
            }
            s.peers.all().stream()
                    .filter(peer -> !peer.host().equals(claim.suspect()) && isWorking(peer, record, nowNs))
                    .findFirst()
                    .ifPresent(peer -> {
                        attempts.postpone(claim.suspect(), nowNs + 2 * s.timing.suspectNs());
                        Incarnation incarnation =
                                record.host(peer.host()).orElseThrow().incarnation();
                        s.submitOnce(
                                new RecordChange.TakeOver(claim.token(), s.self(), peer.host(), incarnation),
                                new FenceRequest.OrphanWanted(claim.token(), s.self()),
                                nowNs);
                    });
        }
    }

    private boolean isWorking(PeerView peer, CellRecord record, long nowNs) {
        return nowNs - peer.lastAckFromNs() < s.timing.suspectNs()
                && peer.request() != null
                && peer.request().terms().action() != SelfFenceAction.SHADOW
                && RecordView.isPresent(record, peer.host())
                && record.isJoined(peer.host(), peer.request().incarnation());
    }

    /** Of a claim that an earlier process of this host opened, once its SSH attempts have ended. */
    private boolean isUseless(Claim claim, long nowNs) {
        long patienceNs = UNFIT_SUSPICIONS * s.detector.suspectNs(claim.suspect())
                + s.config.ladder().shellTimeout().toNanos();
        return nowNs - s.facts.processStartNs() > patienceNs
                && witnesses.unfit(claim.suspect(), nowNs).isPresent();
    }

    private boolean isLeft(Claim claim, CellRecord record, long nowNs) {
        return isFree(claim, record, nowNs)
                && witnesses.unfit(claim.claimer(), nowNs).isEmpty();
    }

    /** @param struck VMs may have ended under the claim: the storm guard goes on counting it */
    private void withdraw(Claim claim, boolean struck, long nowNs) {
        s.submitOnce(
                new RecordChange.Withdraw(claim.token(), s.self(), struck),
                new FenceRequest.WithdrawWanted(claim.token()),
                nowNs);
    }
}
