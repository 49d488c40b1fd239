package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.Optional;

/**
 * Decides when a host may be added to a running cell or removed from it (rule 14, decision 0120). Neither change alters
 * the counted hosts of an existing epoch, because a host may still renew its lease by them. The count changes only with
 * a new epoch, when the host joins or is out for good (decision 0003).
 */
final class MemberRules {
    private MemberRules() {}

    static ChangeResult add(RecordChange.AddHost wish, CellRecord record) {
        HostId host = wish.host();
        boolean retired = record.retired().contains(host);
        if (record.members().contains(host) && !retired) {
            return new Already();
        }
        int next = record.members().size();
        if (!retired && wish.place() != next) {
            return new Rejected(
                    CellRefusal.NOT_CONFIGURED,
                    "host " + host + " is number " + (wish.place() + 1)
                            + " of members in agent.yaml, but the next host to add is number " + (next + 1) + ", after "
                            + record.members());
        }
        CellRecord.Draft draft = record.draft();
        if (retired) {
            draft.retire(host, false);
        } else {
            draft.append(host);
        }
        return new Applied(draft.next());
    }

    static ChangeResult remove(RecordChange.RemoveHost wish, CellRecord record) {
        HostId host = wish.host();
        if (!record.members().contains(host)) {
            return new Rejected(ApiRefusal.UNKNOWN_HOST, "host " + host + " is not a member of cell " + record.cell());
        }
        HostEntry entry = record.hosts().get(host);
        boolean over = entry == null ? record.gone().contains(host) : entry.gone();
        boolean proven = entry != null && record.isOver(entry);
        boolean ends = !over && (entry == null || (proven && wish.off()));
        if (record.retired().contains(host) && !ends) {
            return new Already();
        }
        Optional<Rejected> no = whyKept(wish, proven, over, record);
        if (no.isPresent()) {
            return no.get();
        }
        CellRecord.Draft draft = record.draft();
        draft.retire(host, true);
        if (entry == null) {
            draft.count(host, false); // it never joined, so it never acknowledged anybody, and now it never will
        } else if (ends) {
            end(host, entry.incarnation(), record, draft);
        }
        return new Applied(draft.next());
    }

    private static Optional<Rejected> whyKept(
            RecordChange.RemoveHost wish, boolean proven, boolean over, CellRecord record) {
        HostId host = wish.host();
        Optional<Claim> open = openClaim(host, record, proven && wish.off());
        if (open.isPresent()) {
            return Optional.of(fenceUnderWay(open.get()));
        }
        boolean last = record.hosts().values().stream()
                .noneMatch(other -> !other.host().equals(host)
                        && !other.gone()
                        && !record.retired().contains(other.host()));
        if (last) {
            return Optional.of(new Rejected(CellRefusal.LAST_HOST, "no other host of the cell has joined"));
        }
        return proven && !over && !wish.off()
                ? Optional.of(new Rejected(
                        CellRefusal.NOT_PROVEN_OFF,
                        "the VMs of host " + host
                                + " are proven stopped, but the host may still be on; power it off and repeat with "
                                + "--off, or boot it and retry"))
                : Optional.empty();
    }

    /**
     * An open fence claim on this host or by it, which must end before the host may go. The power intent of a host that
     * is off for good does not count: only the removal ends it, and it would bar its suspect for ever (rule 9).
     */
    private static Optional<Claim> openClaim(HostId host, CellRecord record, boolean isOff) {
        return record.claims().stream()
                .filter(claim -> claim.isOpen()
                        && (claim.suspect().equals(host)
                                || (claim.claimer().equals(host)
                                        && !(isOff && claim.stage() == ClaimStage.POWER_INTENT))))
                .findFirst();
    }

    private static Rejected fenceUnderWay(Claim claim) {
        return new Rejected(
                CellRefusal.FENCE_UNDER_WAY,
                "host " + claim.claimer() + " is fencing host " + claim.suspect() + " (fence claim " + claim.token()
                        + "); retry afterwards");
    }

    /**
     * Takes a removed host out of the majorities at its own request. That is safe because its lease has expired for
     * good, so it acknowledges no peer, and it may not join again. A request from a new kernel also ends the old
     * kernel's power intents, as a join would (rule 9).
     */
    static ChangeResult leave(RecordChange.TakeLeave wish, CellRecord record) {
        HostId host = wish.host();
        Incarnation incarnation = wish.life();
        HostEntry entry = record.hosts().get(host);
        if (!record.retired().contains(host)) {
            return new Rejected(CellRefusal.STILL_MEMBER, "host " + host + " has not been removed from the cell");
        }
        if (entry == null || entry.gone()) {
            return new Already();
        }
        boolean reborn = incarnation.isRebornFrom(entry.incarnation());
        if (!reborn && !incarnation.equals(entry.incarnation())) {
            return new Rejected(CellRefusal.STALE_INCARNATION, "host " + host + " has rejoined since");
        }
        CellRecord.Draft draft = record.draft();
        RecordChange.Join instead = new RecordChange.Join(host, incarnation);
        JoinRules.closeClaims(instead, entry.incarnation(), record, draft);
        if (reborn) {
            PowerRules.releaseIntents(instead, record, draft);
        } else {
            Optional<Claim> open = openClaim(host, record, false)
                    .filter(claim -> claim.stage() != ClaimStage.CLAIMED
                            || claim.claimer().equals(host));
            if (open.isPresent()) {
                return fenceUnderWay(open.get());
            }
            if (PermitRules.isHolder(host, record)) {
                return PermitRules.holder(host);
            }
        }
        // A power intent stays open, and its incarnation takes no second claim (I4). So the host leaves as its new
        // incarnation, whose proof covers the old one however the intent ends.
        boolean underIntent = record.openClaimOn(host, entry.incarnation())
                .filter(claim -> claim.stage() == ClaimStage.POWER_INTENT)
                .isPresent();
        end(host, underIntent ? incarnation : entry.incarnation(), record, draft);
        return new Applied(draft.next());
    }

    /** Takes the host out of the counts: none of its VMs runs any more. {@link #withProofs} adds the proof. */
    private static void end(HostId host, Incarnation incarnation, CellRecord record, CellRecord.Draft draft) {
        draft.put(new HostEntry(host, incarnation, true));
        for (Permit permit : record.permits()) {
            if (permit.isOpen() && permit.destination().equals(host)) {
                draft.replace(permit.at(PermitStage.ENDED));
            }
        }
    }

    /**
     * Gives every gone host a proof that the gate can rest a start on (I2), since nobody claims such a host again.
     * Every change ends here, which also repairs a record in which an older agent left without one.
     */
    static CellRecord withProofs(CellRecord record) {
        for (HostEntry entry : record.hosts().values()) {
            HostId host = entry.host();
            if (entry.gone()
                    && record.standingClaimOn(host, entry.incarnation()).isEmpty()) {
                CellRecord.Draft draft = record.draft();
                draft.add(Claim.ownWord(
                        new FenceToken(draft.takeNumber()),
                        host,
                        entry.incarnation(),
                        new Proof(
                                FencingMethod.HOST_SAYS, ProofLevel.HOST_GONE, host + " left the cell without a VM")));
                return draft.next().withVersion(record.version()); // next() sees to the remaining hosts
            }
        }
        return record;
    }
}
