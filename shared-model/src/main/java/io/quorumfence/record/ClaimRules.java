package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.ShutdownProof;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.Optional;

/**
 * When a fence claim may be opened, taken over, withdrawn and proven, as a function of the record alone (I4, I6, rule
 * 8).
 */
final class ClaimRules {
    private ClaimRules() {}

    static ChangeResult open(RecordChange.OpenClaim wish, CellRecord record) {
        if (!record.isJoined(wish.suspect(), wish.life())) {
            return new Rejected(
                    CellRefusal.STALE_INCARNATION,
                    "incarnation " + wish.life().counter() + " of " + wish.suspect() + " is not joined");
        }
        if (isUnfit(wish.claimer(), wish.claimerLife(), wish.suspect(), record)) {
            return unfit(wish.claimer());
        }
        Optional<Claim> standing = record.standingClaimOn(wish.suspect(), wish.life());
        if (standing.isPresent()) {
            boolean own = standing.get().isOpen() && standing.get().claimer().equals(wish.claimer());
            return own
                    ? new Already()
                    : new Rejected(
                            "claimed",
                            "fence claim " + standing.get().token() + " on " + wish.suspect() + " already exists");
        }
        long recent = StormGuard.within(record, wish);
        if (recent >= wish.stormLimit()) {
            return new Rejected(
                    StartRefusal.STORM_GUARD,
                    "the limit of " + wish.stormLimit() + " fenced hosts within storm.window is reached (" + recent
                            + " so far); an operator must confirm");
        }
        CellRecord.Draft draft = record.draft();
        draft.add(new Claim(
                new FenceToken(draft.takeNumber()),
                wish.suspect(),
                wish.life(),
                wish.claimer(),
                wish.claimerLife(),
                ClaimStage.CLAIMED,
                Optional.empty()));
        return new Applied(draft.next());
    }

    /** Exactly the two changes in turn, so readers of every release find a record that they know. */
    static ChangeResult openProven(RecordChange.OpenProven wish, CellRecord record) {
        RecordChange.OpenClaim claim = wish.claim();
        boolean done = record.standingClaimOn(claim.suspect(), claim.life())
                .filter(standing -> standing.isProven() && isWorkedOnBy(standing, claim.claimer(), claim.claimerLife()))
                .isPresent();
        if (done) {
            return new Already();
        }
        if (wish.proof().rung() != FencingMethod.POWER) {
            return new Rejected(StartRefusal.PROOF_VOID, wish.proof().rung().code() + " proves nothing before a claim");
        }
        ChangeResult opened = open(claim, record);
        if (opened instanceof Rejected) {
            return opened;
        }
        CellRecord claimed = opened instanceof Applied applied ? applied.next().withVersion(record.version()) : record;
        FenceToken token = claimed.standingClaimOn(claim.suspect(), claim.life())
                .orElseThrow()
                .token();
        return prove(
                new RecordChange.Prove(token, claim.claimer(), claim.claimerLife(), claimed.epoch(), wish.proof()),
                claimed);
    }

    /** Whoever is claimed may not claim, so two that suspect each other cannot both win; nobody claims himself. */
    static boolean isUnfit(HostId claimer, Incarnation incarnation, HostId suspect, CellRecord record) {
        return claimer.equals(suspect)
                || !record.isJoined(claimer, incarnation)
                || record.gone().contains(claimer)
                || record.standingClaimOn(claimer, incarnation).isPresent();
    }

    static Rejected unfit(HostId claimer) {
        return new Rejected(
                CellRefusal.CLAIMER_UNFIT,
                "host " + claimer + " cannot fence: it is being fenced itself or has not joined");
    }

    static ChangeResult takeOver(RecordChange.TakeOver wish, CellRecord record) {
        Optional<Claim> found = record.claim(wish.token());
        if (found.isPresent() && found.get().stage() == ClaimStage.POWER_INTENT) {
            return PowerRules.supersede(found.get(), wish, record);
        }
        if (found.isEmpty() || !found.get().isOpen()) {
            return new Rejected(CellRefusal.CLAIM_CLOSED, "fence claim " + wish.token() + " cannot be taken over");
        }
        Claim claim = found.get();
        if (isWorkedOnBy(claim, wish.claimer(), wish.claimerLife())) {
            return new Already();
        }
        if (!claim.claimer().equals(wish.from())) {
            return new Rejected("claimed", "fence claim " + wish.token() + " belongs to " + claim.claimer());
        }
        if (isUnfit(wish.claimer(), wish.claimerLife(), claim.suspect(), record)) {
            return unfit(wish.claimer());
        }
        CellRecord.Draft draft = record.draft();
        draft.replace(claim.takenOverBy(wish.claimer(), wish.claimerLife()));
        return new Applied(draft.next());
    }

    static boolean isWorkedOnBy(Claim claim, HostId claimer, Incarnation incarnation) {
        return claim.claimer().equals(claimer) && claim.claimerIncarnation().equals(incarnation);
    }

    static ChangeResult withdraw(RecordChange.Withdraw wish, CellRecord record) {
        Optional<Claim> found = record.claim(wish.token());
        ClaimStage spent = wish.struck() ? ClaimStage.ABANDONED : ClaimStage.WITHDRAWN;
        if (found.isEmpty() || found.get().stage() == spent) {
            return new Already();
        }
        Claim claim = found.get();
        boolean mayWithdraw = wish.by().equals(claim.claimer()) || wish.by().equals(claim.suspect());
        if (claim.stage() != ClaimStage.CLAIMED || !mayWithdraw) {
            return new Rejected(
                    CellRefusal.CLAIM_CLOSED, "fence claim " + wish.token() + " is " + Phrases.words(claim.stage()));
        }
        CellRecord.Draft draft = record.draft();
        draft.replace(claim.at(spent));
        return new Applied(draft.next());
    }

    static ChangeResult prove(RecordChange.Prove wish, CellRecord record) {
        Optional<Claim> found = record.claim(wish.token());
        if (found.isEmpty()) {
            return new Rejected(CellRefusal.CLAIM_CLOSED, "fence claim " + wish.token() + " is not in the cell record");
        }
        Claim claim = found.get();
        if (claim.isProven()) {
            return new Already();
        }
        if (!claim.isOpen() || !isWorkedOnBy(claim, wish.claimer(), wish.claimerLife())) {
            return new Rejected(
                    CellRefusal.CLAIM_CLOSED,
                    "fence claim " + wish.token() + " by " + claim.claimer() + " is " + Phrases.words(claim.stage()));
        }
        if (record.isSuperseded(claim)) {
            return new Rejected(CellRefusal.CLAIM_CLOSED, "a newer fence claim has superseded " + wish.token());
        }
        Proof proof = wish.proof();
        if (!proves(proof)) {
            return new Rejected(
                    StartRefusal.PROOF_VOID,
                    proof.rung().code() + " alone does not prove " + Phrases.words(proof.level()));
        }
        if (proof.rung() == FencingMethod.TIME && wish.epoch() != record.epoch()) {
            return new Rejected(
                    CellRefusal.EPOCH_MOVED,
                    "the silence was judged in epoch " + wish.epoch() + ", but epoch " + record.epoch()
                            + " is in force");
        }
        return proven(claim, proof, record);
    }

    /** The host's own word, with nobody's claim before it. */
    static ChangeResult ended(RecordChange.SayEnded wish, CellRecord record) {
        HostId host = wish.host();
        Optional<Claim> standing = record.standingClaimOn(host, wish.life());
        if (!record.isJoined(host, wish.life()) || record.gone().contains(host)) {
            return new Rejected(
                    CellRefusal.STALE_INCARNATION,
                    "incarnation " + wish.life().counter() + " of " + host + " is not joined");
        }
        if (standing.filter(Claim::isProven).isPresent()) {
            return new Already();
        }
        boolean works = record.claims().stream()
                .anyMatch(claim -> claim.isOpen() && claim.claimer().equals(host));
        if (works || standing.isPresent()) {
            return new Rejected(CellRefusal.FENCE_UNDER_WAY, "a fence claim on or by host " + host + " is open");
        }
        if (PermitRules.isHolder(host, record)) {
            return PermitRules.holder(host);
        }
        CellRecord.Draft draft = record.draft();
        Claim own = Claim.ownWord(
                new FenceToken(draft.takeNumber()), host, wish.life(), ShutdownProof.of(host, wish.cellOrder()));
        draft.add(own);
        MoveRules.leave(own, record, draft);
        return new Applied(draft.next());
    }

    /** Rule 1: a method proves its own level at most. Power needs no intent here: only sending an off does. */
    private static boolean proves(Proof proof) {
        return switch (proof.rung()) {
            case HOST_SAYS, SIBLING_SSH, PILL, OPERATOR -> proof.level() == ProofLevel.VMS_GONE;
            case REBORN, TIME -> true;
            case POWER -> proof.level() == ProofLevel.HOST_GONE;
        };
    }

    private static ChangeResult proven(Claim claim, Proof proof, CellRecord record) {
        CellRecord.Draft draft = record.draft();
        Claim proven = claim.proven(proof);
        draft.replace(proven);
        MoveRules.leave(proven, record, draft);
        HostEntry entry = record.hosts().get(claim.suspect());
        if (entry != null && entry.incarnation().equals(claim.incarnation()) && proof.level() == ProofLevel.HOST_GONE) {
            draft.put(new HostEntry(entry.host(), entry.incarnation(), true));
            record.permits().stream()
                    .filter(permit -> permit.isOpen() && permit.destination().equals(entry.host()))
                    .forEach(permit -> draft.replace(permit.at(PermitStage.ENDED)));
        }
        return new Applied(draft.next());
    }
}
