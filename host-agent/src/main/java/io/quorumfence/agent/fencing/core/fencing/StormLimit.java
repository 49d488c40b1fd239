package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies the storm guard (I6). A configured limit counts every claim. The default limit counts only what can hurt a
 * running host: a host that fences itself has done so once it is silent past its lease.
 */
final class StormLimit {
    static final String CODE = StartRefusal.STORM_GUARD.code();

    private final FencingContext s;
    private final Confirmations confirmations;
    private final SuspectLeases leases;
    private final FenceDevices devices;

    StormLimit(FencingContext s, Confirmations confirmations, SuspectLeases leases, FenceDevices devices) {
        this.s = s;
        this.confirmations = confirmations;
        this.leases = leases;
        this.devices = devices;
    }

    /** The claim as the record shall judge it. */
    RecordChange.OpenClaim claim(HostId suspect, Incarnation incarnation, long nowNs) {
        Set<FenceToken> uncounted = new HashSet<>(s.replica.aged(nowNs));
        if (isDefault()) {
            s.record().orElseThrow().claims().stream()
                    .filter(claim -> isHarmless(claim, nowNs))
                    .forEach(claim -> uncounted.add(claim.token()));
        }
        // If the device reports on after all, mayHurt still applies the limit.
        boolean off = endsWithLease(suspect, incarnation) && devices.reportsOff(suspect, incarnation);
        boolean passes = off
                || isOverridden(suspect, incarnation)
                || (isDefault() && hasFencedItself(suspect, incarnation, nowNs));
        return new RecordChange.OpenClaim(
                suspect,
                incarnation,
                s.self(),
                s.local.requireIncarnation(),
                uncounted,
                passes ? Integer.MAX_VALUE : limit());
    }

    /** Whether the known record would refuse the claim for the storm guard. */
    boolean refuses(HostId suspect, Incarnation incarnation, long nowNs) {
        return claim(suspect, incarnation, nowNs).applyTo(s.record().orElseThrow()) instanceof ChangeResult.Rejected no
                && no.code().equals(CODE);
    }

    /** The code under which a refusal by the storm guard is reported. */
    String code(HostId suspect, Incarnation incarnation) {
        return endsWithLease(suspect, incarnation) ? CellRefusal.LEASE_RUNNING.code() : CODE;
    }

    /** Whether a refusal ends with the suspect's lease, so that no operator is needed. */
    private boolean endsWithLease(HostId suspect, Incarnation incarnation) {
        return isDefault() && fencesItself(suspect, incarnation);
    }

    /**
     * Whether the suspect may be powered off, or fenced while its lease runs. Power-off also hurts a host that has
     * fenced itself: it stays off, with its unprotected VMs.
     */
    boolean mayHurt(FenceWork work, long nowNs) {
        if (!endsWithLease(work.suspect, work.incarnation) || isOverridden(work.suspect, work.incarnation)) {
            return true; // the guard has judged this claim
        }
        Set<FenceToken> aged = s.replica.aged(nowNs);
        long earlier = s.record().orElseThrow().claims().stream()
                .filter(claim -> claim.token().compareTo(work.requireToken()) < 0 && !aged.contains(claim.token()))
                .filter(claim -> !claim.binds(work.suspect, work.incarnation) && mayHavePoweredOff(claim))
                .map(claim -> Map.entry(claim.suspect(), claim.incarnation()))
                .distinct()
                .count();
        return earlier < limit();
    }

    /** A proof by another method may have overtaken the power-off, so only the host's own news rules it out. */
    private static boolean mayHavePoweredOff(Claim claim) {
        return claim.stage() != ClaimStage.WITHDRAWN
                && !isProvenBy(claim, FencingMethod.REBORN)
                && !isProvenBy(claim, FencingMethod.HOST_SAYS);
    }

    private boolean isHarmless(Claim claim, long nowNs) {
        return isProvenBy(claim, FencingMethod.TIME)
                || isProvenBy(claim, FencingMethod.PILL)
                || (s.config.ladder().waitsForLease()
                        && !s.config.ladder().of(claim.suspect()).powered()
                        && hasFencedItself(claim.suspect(), claim.incarnation(), nowNs));
    }

    private static boolean isProvenBy(Claim claim, FencingMethod method) {
        return claim.proof().filter(proof -> proof.rung() == method).isPresent();
    }

    private boolean hasFencedItself(HostId host, Incarnation incarnation, long nowNs) {
        return fencesItself(host, incarnation) && leases.isOver(host, incarnation, List.of(), nowNs);
    }

    /** Armed, or unarmed only because it has no protected VM. */
    private boolean fencesItself(HostId host, Incarnation incarnation) {
        return s.detector
                .terms(host, incarnation)
                .filter(shown -> shown.terms().withArmed(true).isEndEnforced())
                .isPresent();
    }

    private boolean isOverridden(HostId suspect, Incarnation incarnation) {
        return confirmations
                .of(suspect, incarnation)
                .filter(Confirmation::overridesStorm)
                .isPresent();
    }

    private boolean isDefault() {
        return s.config.stormLimit() == 0;
    }

    private int limit() {
        return isDefault() ? Quorum.stormShare(s.record().orElseThrow().size()) : s.config.stormLimit();
    }
}
