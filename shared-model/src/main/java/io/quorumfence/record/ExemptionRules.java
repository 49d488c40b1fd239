package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a VM may be exempt from protection, and when it is protected again (decision 0042). A claimer must know
 * which VMs its proof leaves out. So no exemption begins while a fence claim is open, and none ends while a host that
 * is being fenced may still spare the VM.
 */
final class ExemptionRules {
    /** The most exempt VMs. Their ids must fit into a request to qf-fence-helper, and into the record. */
    static final int MOST = 200;

    /** So many words of hosts, 12 bytes each, may stand at a time, or none of the VMs would ever have room for all. */
    private static final int MOST_HEARD = 512;

    private ExemptionRules() {}

    static ChangeResult ignore(RecordChange.IgnoreVm wish, CellRecord record) {
        Optional<Exemption> entry = record.exemption(wish.vm());
        if (entry.isPresent() && !entry.get().leaving()) {
            return new Already();
        }
        if (entry.isEmpty() && record.exemptions().size() >= MOST) {
            return new Rejected(
                    CellRefusal.TOO_MANY_IGNORED, "the cell already has " + MOST + " ignored VMs, which is the limit");
        }
        for (Claim claim : record.claims()) {
            if (claim.isOpen() || isDoubtful(claim, record)) {
                return new Rejected(
                        CellRefusal.FENCE_UNDER_WAY,
                        "host " + claim.suspect() + " is being fenced (fence claim " + claim.token()
                                + "), and its VMs may still be stopped; retry afterwards");
            }
        }
        CellRecord.Draft draft = record.draft();
        // Nobody has used them, and nobody may any more.
        record.openPermits(wish.vm()).stream()
                .filter(permit -> permit.stage() == PermitStage.GRANTED)
                .forEach(permit -> draft.replace(permit.at(PermitStage.ENDED)));
        long number = draft.takeNumber();
        draft.put(entry.map(old -> old.again(number, wish.by(), wish.why()))
                .orElseGet(() -> Exemption.of(wish.vm(), number, wish.by(), wish.why())));
        return new Applied(draft.next());
    }

    /** Whether only an operator's confirmation proves the host. It may be alive, and must then still stop its VMs. */
    private static boolean isDoubtful(Claim claim, CellRecord record) {
        return claim.proof()
                        .filter(proof -> proof.rung() == FencingMethod.OPERATOR)
                        .isPresent()
                && isNewestIncarnation(claim, record)
                && record.host(claim.suspect()).filter(HostEntry::gone).isEmpty();
    }

    private static boolean isNewestIncarnation(Claim claim, CellRecord record) {
        return record.isJoined(claim.suspect(), claim.incarnation());
    }

    static ChangeResult protect(RecordChange.ProtectVm wish, CellRecord record) {
        Optional<Exemption> entry = record.exemption(wish.vm());
        if (entry.isEmpty() || entry.get().leaving()) {
            return new Already();
        }
        long leaving = record.exemptions().stream().filter(Exemption::leaving).count();
        if (leaving > 0 && (leaving + 1) * record.members().size() > MOST_HEARD) {
            return new Rejected(
                    CellRefusal.TOO_MANY_LEAVING,
                    leaving + " VMs are already becoming protected; retry when one of them is");
        }
        CellRecord.Draft draft = record.draft();
        draft.put(entry.get().asLeaving());
        return new Applied(draft.next());
    }

    /** A host says that it treats the VM as protected from here on; the last one that has to ends the exemption. */
    static ChangeResult hear(RecordChange.HearProtected wish, CellRecord record) {
        Optional<Exemption> entry = record.exemption(wish.vm());
        if (entry.isEmpty() || entry.get().turn() != wish.turn()) {
            return new Already(); // that one is over
        }
        if (!entry.get().leaving()) {
            return new Rejected(CellRefusal.STILL_IGNORED, "VM " + wish.vm() + " is of class ignore");
        }
        if (!record.isJoined(wish.host(), wish.life())) {
            return new Rejected(CellRefusal.STALE_INCARNATION, "host " + wish.host() + " has rejoined since");
        }
        boolean fresh = !entry.get().isHeardBy(wish.host(), wish.life());
        Exemption heard = entry.get().heardBy(wish.host(), wish.life());
        boolean over = awaited(heard, record).isEmpty();
        if (!fresh && !over) {
            return new Already();
        }
        CellRecord.Draft draft = record.draft();
        if (over) {
            draft.protect(heard.vm());
        } else {
            draft.put(heard);
        }
        return new Applied(draft.next());
    }

    /** The hosts that may still run the VM as an exempt one, so that a proof on them would not speak of it. */
    static List<HostId> awaited(Exemption entry, CellRecord record) {
        return record.hosts().values().stream()
                .filter(host -> !isDone(entry, host, record))
                .map(HostEntry::host)
                .toList();
    }

    private static boolean isDone(Exemption entry, HostEntry host, CellRecord record) {
        if (host.gone()) {
            return true;
        }
        Optional<Claim> standing = record.standingClaimOn(host.host(), host.incarnation());
        boolean before = standing.filter(claim -> isProvenBefore(claim, entry)).isPresent();
        boolean fenced = standing.isPresent() || record.isBarred(host.host());
        return before || (!fenced && entry.isHeardBy(host.host(), host.incarnation()));
    }

    /** Closed before the entry was made: the proof speaks of this VM, too. */
    private static boolean isProvenBefore(Claim claim, Exemption entry) {
        return claim.isProven() && claim.token().value() < entry.id();
    }

    static boolean speaksOf(Claim proven, VmId vm, CellRecord record) {
        Optional<Exemption> entry = record.exemption(vm);
        return entry.isEmpty()
                || isProvenBefore(proven, entry.get())
                || proven.proof()
                        .filter(proof -> proof.level() == ProofLevel.HOST_GONE)
                        .isPresent();
    }

    /** Why nobody gets a permit for the VM; empty when it is protected. */
    static Optional<Rejected> unprotected(VmId vm, CellRecord record) {
        return record.exemption(vm).map(entry -> {
            List<HostId> awaited = entry.leaving() ? awaited(entry, record) : List.of();
            String why = entry.leaving()
                    ? "VM " + vm + " is becoming protected again; waiting for " + awaited
                    : "VM " + vm + " is of class ignore, set by " + entry.by();
            return new Rejected(StartRefusal.VM_NOT_PROTECTED, why);
        });
    }
}
