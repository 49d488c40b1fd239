package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.Optional;

/**
 * When a power intent may be opened, and who may end it (rules 8 and 9). A power command reaches whatever incarnation
 * the suspect has by then, so as long as one may be under way the claim stays its holder's, and the suspect barred.
 */
final class PowerRules {
    private PowerRules() {}

    static ChangeResult intend(RecordChange.IntendPower wish, CellRecord record) {
        Optional<Claim> found = record.claim(wish.token());
        if (found.isEmpty()
                || !found.get().isOpen()
                || !ClaimRules.isWorkedOnBy(found.get(), wish.claimer(), wish.claimerLife())) {
            return new Rejected(
                    CellRefusal.CLAIM_CLOSED,
                    "fence claim " + wish.token() + " is not an open claim by " + wish.claimer());
        }
        Claim claim = found.get();
        if (claim.stage() == ClaimStage.POWER_INTENT) {
            return new Already();
        }
        if (ClaimRules.isUnfit(wish.claimer(), wish.claimerLife(), claim.suspect(), record)) {
            return ClaimRules.unfit(wish.claimer());
        }
        if (!record.isJoined(claim.suspect(), claim.incarnation())) {
            return new Rejected(
                    CellRefusal.STALE_INCARNATION, claim.suspect() + " has rejoined, so it must not be powered off");
        }
        CellRecord.Draft draft = record.draft();
        draft.replace(claim.at(ClaimStage.POWER_INTENT));
        return new Applied(draft.next());
    }

    /** Opens a new claim beside an intent. The intent stays open, so a late off finds no new VM. */
    static ChangeResult supersede(Claim intent, RecordChange.TakeOver wish, CellRecord record) {
        Optional<Claim> newer = successor(intent, record);
        if (newer.isPresent() && ClaimRules.isWorkedOnBy(newer.get(), wish.claimer(), wish.claimerLife())) {
            return new Already();
        }
        if (newer.isPresent()
                || !intent.claimer().equals(wish.from())
                || intent.claimer().equals(wish.claimer())
                || !record.isJoined(intent.suspect(), intent.incarnation())) {
            return new Rejected(CellRefusal.CLAIM_CLOSED, "fence claim " + wish.token() + " cannot be taken over");
        }
        if (ClaimRules.isUnfit(wish.claimer(), wish.claimerLife(), intent.suspect(), record)) {
            return ClaimRules.unfit(wish.claimer());
        }
        CellRecord.Draft draft = record.draft();
        Claim next = new Claim(
                new FenceToken(draft.takeNumber()),
                intent.suspect(),
                intent.incarnation(),
                wish.claimer(),
                wish.claimerLife(),
                ClaimStage.CLAIMED,
                Optional.empty());
        draft.addBefore(intent, next);
        return new Applied(draft.next());
    }

    static Optional<Claim> successor(Claim claim, CellRecord record) {
        return record.standingClaimOn(claim.suspect(), claim.incarnation())
                .filter(first -> claim.stage() == ClaimStage.POWER_INTENT
                        && first.token().compareTo(claim.token()) > 0);
    }

    static ChangeResult abandon(RecordChange.AbandonPower wish, CellRecord record) {
        Optional<Claim> found = record.claim(wish.token());
        if (found.isEmpty() || found.get().stage() == ClaimStage.ABANDONED) {
            return new Already();
        }
        Claim claim = found.get();
        if (claim.stage() != ClaimStage.POWER_INTENT) {
            return new Rejected(
                    CellRefusal.CLAIM_CLOSED, "fence claim " + wish.token() + " is " + Phrases.words(claim.stage()));
        }
        // The same kernel can tell that its commands have ended; a peer waits out those of a holder that is gone.
        boolean own = claim.claimer().equals(wish.by())
                && claim.claimerIncarnation().bootId().equals(wish.life().bootId());
        boolean successor = record.isJoined(wish.by(), wish.life()) && isHolderGone(claim, record);
        if (!own && !successor) {
            return new Rejected(
                    CellRefusal.POWER_INTENT,
                    "a power command by " + claim.claimer() + " may be under way for fence claim " + wish.token());
        }
        CellRecord.Draft draft = record.draft();
        draft.replace(claim.at(ClaimStage.ABANDONED));
        return new Applied(draft.next());
    }

    /** Whether the holder is proven to begin no more commands: its kernel is gone, or its incarnation has ended. */
    static boolean isHolderGone(Claim claim, CellRecord record) {
        HostId holder = claim.claimer();
        Incarnation incarnation = claim.claimerIncarnation();
        HostEntry entry = record.hosts().get(holder);
        if (entry == null) {
            return false;
        }
        boolean sameKernel = entry.incarnation().bootId().equals(incarnation.bootId());
        return sameKernel
                ? entry.gone() || EndedIncarnations.isEnded(record, holder)
                : entry.incarnation().isLaterThan(incarnation);
    }

    /** A new kernel of the holder joined, and joins only after the flight time of its earlier one's commands (H15b). */
    static void releaseIntents(RecordChange.Join wish, CellRecord record, CellRecord.Draft draft) {
        record.claims().stream()
                .filter(claim -> claim.stage() == ClaimStage.POWER_INTENT
                        && claim.claimer().equals(wish.host())
                        && wish.life().isRebornFrom(claim.claimerIncarnation()))
                .forEach(claim -> draft.replace(claim.at(ClaimStage.ABANDONED)));
    }
}
