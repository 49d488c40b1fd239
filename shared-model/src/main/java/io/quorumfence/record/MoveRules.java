package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.List;
import java.util.Optional;

/**
 * Decides the changes of the cell record for a migration, from the record alone. A migrating VM has an open permit on
 * each of the two hosts, so no third host gets one until the VM is known to be gone from both (rule 13, decision 0053).
 */
final class MoveRules {
    private MoveRules() {}

    static ChangeResult reserve(RecordChange.ReserveMove wish, CellRecord record) {
        Optional<ChangeResult> no = VmClaimRules.answered(wish.claim(), wish.vm(), record)
                .or(() -> VmClaimRules.unfit(wish.host(), wish.life(), record))
                .or(() -> leaving(wish.host(), record))
                .or(() -> notFrom(record.openPermits(wish.vm()), wish.from(), wish.host(), record));
        if (no.isPresent()) {
            return no.get();
        }
        CellRecord.Draft draft = record.draft();
        draft.add(
                VmClaimRules.claim(draft.takeNumber(), wish.claim(), wish.vm(), wish.from(), wish.host(), wish.life()));
        return new Applied(draft.next());
    }

    private static Optional<ChangeResult> leaving(HostId host, CellRecord record) {
        return record.retired().contains(host)
                ? Optional.of(
                        new Rejected(HostRefusal.HOST_LEAVING, "host " + host + " is being removed from the cell"))
                : Optional.empty();
    }

    static ChangeResult arrive(RecordChange.TakeMoved wish, CellRecord record) {
        Optional<Permit> reserved = record.permit(wish.reservation())
                .filter(permit ->
                        permit.isMove() && permit.vm().equals(wish.vm()) && permit.isHeldBy(wish.host(), wish.life()));
        Optional<ChangeResult> no = VmClaimRules.answered(wish.claim(), wish.vm(), record)
                .or(() -> VmClaimRules.unfit(wish.host(), wish.life(), record))
                .or(() -> reserved.isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                new Rejected(StartRefusal.PERMIT_ENDED, "this migration's reservation has ended")))
                .or(() -> notFrom(
                        others(wish.vm(), wish.reservation(), record),
                        reserved.orElseThrow().lastHost(),
                        wish.host(),
                        record));
        if (no.isPresent()) {
            return no.get();
        }
        CellRecord.Draft draft = record.draft();
        draft.replace(reserved.orElseThrow().at(PermitStage.ENDED));
        HostId from = reserved.orElseThrow().lastHost();
        draft.add(VmClaimRules.claim(draft.takeNumber(), wish.claim(), wish.vm(), from, wish.host(), wish.life()));
        return new Applied(draft.next());
    }

    private static List<Permit> others(VmId vm, long but, CellRecord record) {
        return record.openPermits(vm).stream()
                .filter(permit -> permit.id() != but)
                .toList();
    }

    /** A source holds the VM alone, in an incarnation that has joined and on which no claim stands. */
    private static Optional<ChangeResult> notFrom(List<Permit> open, HostId from, HostId to, CellRecord record) {
        if (open.isEmpty()) {
            return Optional.of(new Rejected(StartRefusal.NO_SOURCE, "no host owns this VM"));
        }
        if (open.size() > 1) {
            return Optional.of(new Rejected(StartRefusal.MIGRATION_UNDER_WAY, "hosts " + hosts(open) + " may have it"));
        }
        Permit held = open.get(0);
        if (held.destination().equals(to) || held.isMove() || held.stage() != PermitStage.REDEEMED) {
            return Optional.of(new Rejected(
                    StartRefusal.PERMIT_EXISTS,
                    "permit " + held.id() + " for host " + held.destination() + " is " + Phrases.words(held.stage())));
        }
        HostEntry entry = record.hosts().get(from);
        boolean fit = held.destination().equals(from)
                && entry != null
                && !entry.gone()
                && held.isHeldBy(from, entry.incarnation())
                && record.standingClaimOn(from, entry.incarnation()).isEmpty()
                && !record.isBarred(from);
        return fit
                ? Optional.empty()
                : Optional.of(new Rejected(
                        StartRefusal.SOURCE_UNFIT,
                        "host " + held.destination() + " owns the VM, but is being fenced, is fenced or has rejoined"));
    }

    private static String hosts(List<Permit> open) {
        return String.join(
                ", ", open.stream().map(permit -> permit.destination().value()).toList());
    }

    /**
     * Ends a proven incarnation's permits for VMs that the proof covers and that another host also owns. A VM's last
     * permit stays, so that a request to start the VM finds it. Reservations and unredeemed permits always end, because
     * no process has begun under them, and none will.
     */
    static void leave(Claim proven, CellRecord record, CellRecord.Draft draft) {
        for (Permit permit : List.copyOf(draft.permits())) {
            boolean its = permit.isOpen()
                    && permit.destination().equals(proven.suspect())
                    && permit.destinationIncarnation().equals(proven.incarnation());
            boolean elsewhere = its
                    && ExemptionRules.speaksOf(proven, permit.vm(), record)
                    && draft.permits().stream()
                            .anyMatch(other -> other.isOpen()
                                    && other.vm().equals(permit.vm())
                                    && !other.destination().equals(permit.destination()));
            if (elsewhere || (its && (permit.isMove() || permit.stage() == PermitStage.GRANTED))) {
                draft.replace(permit.at(PermitStage.ENDED));
            }
        }
    }
}
