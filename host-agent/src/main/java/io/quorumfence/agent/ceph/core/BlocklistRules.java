package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Which hosts must be on the blocklist, and whether a permit or a start has to wait for it. Pure. */
final class BlocklistRules {
    static final String UNCONFIRMED = StartRefusal.BLOCKLIST_UNCONFIRMED.code();
    static final String SELF_LISTED = HostRefusal.HOST_BLOCKLISTED.code();

    private BlocklistRules() {}

    /**
     * What the last check of the blocklist showed.
     *
     * @param blocked the fence claims whose hosts had a lasting entry for every address
     * @param unlistedIn the incarnation of this host in which it had no entry and none was still to come; 0 for none
     * @param ownEntry why this host is still listed; empty if it is not
     * @param failure why the check did not finish; empty if it did
     */
    record Findings(Set<FenceToken> blocked, long unlistedIn, String ownEntry, String failure) {
        static final Findings NONE = new Findings(Set.of(), 0, "", "");

        Findings {
            blocked = Set.copyOf(blocked);
        }

        static Findings failed(String why) {
            return new Findings(Set.of(), 0, "", why);
        }

        /** Empty while an operator has nothing to do. */
        String trouble() {
            return failure.isEmpty() ? ownEntry : failure;
        }
    }

    record Refusal(String code, String detail) {}

    /**
     * The proven fence claims on the newest incarnations of other hosts. A host that shut down or left was not fenced.
     *
     * @param addressed hosts whose addresses are configured; a removed host counts only while it is among them
     * @param early open claims that count too, because the entry shall be their proof
     */
    static List<Claim> fenced(CellRecord record, HostId self, Set<HostId> addressed, Set<FenceToken> early) {
        return record.claims().stream()
                .filter(claim -> claim.isProven() || (claim.isOpen() && early.contains(claim.token())))
                .filter(claim -> !claim.isOwnWord())
                .filter(claim -> !claim.suspect().equals(self))
                .filter(claim -> record.host(claim.suspect())
                        .filter(host -> claim.binds(host.host(), host.incarnation()))
                        .isPresent())
                .filter(claim ->
                        addressed.contains(claim.suspect()) || !record.retired().contains(claim.suspect()))
                .toList();
    }

    /** Whether peers may be blocklisting an earlier incarnation of this host. */
    static boolean wasFenced(CellRecord record, HostId self) {
        return record.claims().stream().anyMatch(claim -> claim.suspect().equals(self) && !claim.isOwnWord());
    }

    /** Every fenced host counts for every VM: without the hook, the record does not say where a VM ran. */
    static Optional<Refusal> ofPermit(List<Claim> fenced, Findings findings) {
        return fenced.stream()
                .filter(Claim::isProven)
                .filter(claim -> !findings.blocked().contains(claim.token()))
                .findFirst()
                .map(claim -> unconfirmed("fenced host " + claim.suspect() + " is on", findings));
    }

    /** A permit may name a proof that the deciding agent has not read yet, and so has not acted on. */
    static Optional<Refusal> ofBasis(CellRecord record, FenceToken basis, Findings findings) {
        boolean unread = record.claim(basis).map(Claim::isOpen).orElse(basis.value() >= record.nextNumber());
        return unread ? Optional.of(unconfirmed("the host of claim " + basis + " is on", findings)) : Optional.empty();
    }

    /** A VM that starts on a listed host would have no disks. */
    static Optional<Refusal> ofDestination(HostId self, long incarnation, Findings findings) {
        if (!findings.ownEntry().isEmpty()) {
            return Optional.of(new Refusal(SELF_LISTED, findings.ownEntry()));
        }
        return findings.unlistedIn() == incarnation
                ? Optional.empty()
                : Optional.of(unconfirmed("host " + self + " is off", findings));
    }

    private static Refusal unconfirmed(String what, Findings findings) {
        String why = findings.failure().isEmpty() ? "the check is under way; try again" : findings.failure();
        return new Refusal(UNCONFIRMED, "it is not confirmed that " + what + " Ceph's blocklist: " + why);
    }
}
