package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;

/**
 * When an incarnation may enter the record, and what that says about the incarnations before it (rules 1, 3 and 11).
 */
final class JoinRules {
    private JoinRules() {}

    static ChangeResult join(RecordChange.Join wish, CellRecord record) {
        HostId host = wish.host();
        Incarnation incarnation = wish.life();
        if (!record.members().contains(host)) {
            return new Rejected(ApiRefusal.UNKNOWN_HOST, "host " + host + " is not a member of cell " + record.cell());
        }
        if (record.retired().contains(host)) {
            return new Rejected(CellRefusal.HOST_REMOVED, "host " + host + " was removed from cell " + record.cell());
        }
        HostEntry before = record.hosts().get(host);
        if (before != null && before.incarnation().equals(incarnation) && !before.gone()) {
            return new Already();
        }
        if (before != null && !incarnation.isLaterThan(before.incarnation())) {
            return new Rejected(
                    CellRefusal.STALE_INCARNATION,
                    "incarnation " + incarnation.counter() + " of host " + host + " is not later than incarnation "
                            + before.incarnation().counter());
        }
        CellRecord.Draft draft = record.draft();
        if (before != null) {
            closeClaims(wish, before.incarnation(), record, draft);
            endPermits(wish, record, draft);
            PowerRules.releaseIntents(wish, record, draft);
        }
        draft.put(new HostEntry(host, incarnation, false));
        return new Applied(draft.next());
    }

    /**
     * The record with another host's join, or the same record if the request is void. A late request may have a higher
     * counter than an incarnation of a later boot, and would then prove that one gone (Join.tla).
     */
    static CellRecord granting(PeerMessage.JoinRequest request, CellRecord record) {
        long entry = record.host(request.from())
                .map(found -> found.incarnation().counter())
                .orElse(0L);
        if (entry != request.replaces() || record.membership() != request.membership()) {
            return record;
        }
        ChangeResult result = join(new RecordChange.Join(request.from(), request.life()), record);
        return result instanceof Applied applied ? applied.next() : record;
    }

    /**
     * A later incarnation joins only after a new kernel boot, or after the expired one verified its VMs gone; either
     * way no VM of the old incarnation is left. A power intent stays open: joining does not stop a command that is on
     * its way.
     */
    static void closeClaims(RecordChange.Join wish, Incarnation old, CellRecord record, CellRecord.Draft draft) {
        Incarnation incarnation = wish.life();
        Proof proof = incarnation.isRebornFrom(old)
                ? new Proof(
                        FencingMethod.REBORN,
                        ProofLevel.HOST_GONE,
                        wish.host() + " has rebooted and rejoined (boot " + incarnation.bootId() + ")")
                : new Proof(
                        FencingMethod.HOST_SAYS, ProofLevel.VMS_GONE, wish.host() + " stopped its VMs and rejoined");
        record.claims().stream()
                .filter(claim -> claim.stage() == ClaimStage.CLAIMED && claim.binds(wish.host(), old))
                .forEach(claim -> draft.replace(claim.proven(proof)));
    }

    /**
     * Nobody can redeem what was granted to an earlier incarnation. What it redeemed ends with its kernel boot, or with
     * a proof by SSH, which has ruled out a start under way (rule 10). Else only the host's word ends it (rule 11).
     */
    static void endPermits(RecordChange.Join wish, CellRecord record, CellRecord.Draft draft) {
        record.permits().stream()
                .filter(permit -> permit.isOpen() && permit.destination().equals(wish.host()))
                .filter(permit -> permit.stage() == PermitStage.GRANTED
                        || wish.life().isRebornFrom(permit.destinationIncarnation())
                        || isProvenAbsent(permit, record))
                .forEach(permit -> draft.replace(permit.at(PermitStage.ENDED)));
    }

    private static boolean isProvenAbsent(Permit permit, CellRecord record) {
        return record.exemption(permit.vm()).isEmpty()
                && record.standingClaimOn(permit.destination(), permit.destinationIncarnation())
                        .filter(claim -> claim.isProven() && record.speaksOf(claim, permit.vm()))
                        .flatMap(Claim::proof)
                        .filter(proof -> proof.rung() == FencingMethod.SIBLING_SSH)
                        .isPresent();
    }
}
