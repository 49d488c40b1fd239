package io.quorumfence.record;

import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.List;
import java.util.Optional;

/**
 * Decides from the cell record alone whether a host may take a VM claim, which makes it the VM's owner. A VM claim is a
 * permit that is redeemed in the version that grants it. So no other host gets a permit for the VM meanwhile, a proof
 * on the host covers it, and it ends only when the VM is verified gone or with its host (rule 11).
 */
final class VmClaimRules {
    private VmClaimRules() {}

    static ChangeResult take(RecordChange.TakeClaim wish, CellRecord record) {
        Optional<ChangeResult> before = answered(wish.claim(), wish.vm(), record);
        Optional<ChangeResult> unfit = before.or(() -> unfit(wish.host(), wish.life(), record));
        if (unfit.isPresent()) {
            return unfit.get();
        }
        List<Permit> open = record.openPermits(wish.vm());
        Optional<Permit> elsewhere = open.stream()
                .filter(permit -> !isOwn(permit, wish))
                .filter(permit -> !isCoveredByProof(permit, record))
                .findFirst();
        if (elsewhere.isPresent()) {
            return new Rejected(
                    StartRefusal.PERMIT_EXISTS,
                    "permit " + elsewhere.get().id() + " for host "
                            + elsewhere.get().destination() + " is "
                            + Phrases.words(elsewhere.get().stage()));
        }
        boolean starting = wish.claim().startsWith(Permit.START_CLAIM);
        if (starting && record.retired().contains(wish.host())) {
            return new Rejected(HostRefusal.HOST_LEAVING, "host " + wish.host() + " is being removed from the cell");
        }
        if (!starting && open.stream().anyMatch(permit -> permit.isHeldBy(wish.host(), wish.life()))) {
            // It may stand for a start of which there is no process yet, and must not end as a VM that was seen.
            return new Rejected(StartRefusal.ALREADY_HELD, "host " + wish.host() + " owns VM " + wish.vm());
        }
        CellRecord.Draft draft = record.draft();
        open.forEach(old -> draft.replace(old.at(PermitStage.ENDED)));
        draft.add(claim(draft.takeNumber(), wish.claim(), wish.vm(), wish.host(), wish.host(), wish.life()));
        return new Applied(draft.next());
    }

    /** Whether the permit's host is proven gone, by a proof that speaks of this VM (I2). */
    private static boolean isCoveredByProof(Permit permit, CellRecord record) {
        return record.host(permit.destination())
                .flatMap(entry -> record.standingClaimOn(entry.host(), entry.incarnation()))
                .filter(claim -> claim.isProven() && record.speaksOf(claim, permit.vm()))
                .isPresent();
    }

    /** What a wish of this name came to before. */
    static Optional<ChangeResult> answered(String claim, VmId vm, CellRecord record) {
        return record.permits().stream()
                .filter(permit ->
                        permit.requestId().equals(claim) && permit.vm().equals(vm))
                .findFirst()
                .map(permit -> permit.isOpen()
                        ? new Already()
                        : new Rejected(StartRefusal.PERMIT_ENDED, "this VM ownership has ended"));
    }

    /** Why this incarnation may take no VM, whichever. */
    static Optional<ChangeResult> unfit(HostId host, Incarnation incarnation, CellRecord record) {
        HostEntry entry = record.hosts().get(host);
        if (entry == null || entry.gone() || !entry.incarnation().equals(incarnation)) {
            return Optional.of(new Rejected(
                    CellRefusal.STALE_INCARNATION, "host " + host + " has not joined in this incarnation"));
        }
        return record.standingClaimOn(host, incarnation).isPresent() || record.isBarred(host)
                ? Optional.of(new Rejected(HostRefusal.BOOT_BARRIER, "a fence claim on host " + host + " is open"))
                : Optional.empty();
    }

    static Permit claim(long number, String name, VmId vm, HostId from, HostId host, Incarnation incarnation) {
        return new Permit(
                number,
                name,
                vm,
                from,
                host,
                incarnation,
                PermitStage.REDEEMED,
                FencingMethod.HOST_SAYS,
                Optional.empty(),
                0);
    }

    /**
     * What this host holds of the VM it may renew. Not a permit that nobody has redeemed: its ground is judged when it
     * is used (I2), and that is done by redeeming it.
     */
    private static boolean isOwn(Permit permit, RecordChange.TakeClaim wish) {
        return permit.destination().equals(wish.host()) && permit.stage() == PermitStage.REDEEMED;
    }
}
