package io.quorumfence.agent.core.fencing;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Rung;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the storm guard (I6). A configured limit counts every claim. The default limit counts only what can hurt a
 * running host: a host that fences itself has done so once it is silent past its lease.
 */
final class StormLimit {
    static final String CODE = StartRefusal.STORM_GUARD.code();

    private StormLimit() {}

    /** The claim as the record shall judge it. */
    static RecordChange.OpenClaim claim(FencingState s, HostId suspect, Incarnation life, long nowNs) {
        Set<FenceToken> uncounted = new HashSet<>(s.replica.aged(nowNs));
        if (isDefault(s)) {
            s.record().orElseThrow().claims().stream()
                    .filter(claim -> isHarmless(s, claim, nowNs))
                    .forEach(claim -> uncounted.add(claim.token()));
        }
        boolean passes = isOverridden(s, suspect, life) || (isDefault(s) && hasFencedItself(s, suspect, life, nowNs));
        return new RecordChange.OpenClaim(
                suspect, life, s.self(), s.local.requireLife(), uncounted, passes ? Integer.MAX_VALUE : limit(s));
    }

    /** Whether the known record would refuse the claim for the storm guard. */
    static boolean refuses(FencingState s, HostId suspect, Incarnation life, long nowNs) {
        return claim(s, suspect, life, nowNs).applyTo(s.record().orElseThrow()) instanceof ChangeResult.Rejected no
                && no.code().equals(CODE);
    }

    /** Whether a refusal ends with the suspect's lease, so that no operator is needed. */
    static boolean endsWithLease(FencingState s, HostId suspect, Incarnation life) {
        return isDefault(s) && fencesItself(s, suspect, life);
    }

    /**
     * Whether the suspect may be powered off, or fenced while its lease runs. Power-off also hurts a host that has
     * fenced itself: it stays off, with its unprotected VMs.
     */
    static boolean mayHurt(FencingState s, FenceWork work, long nowNs) {
        if (!endsWithLease(s, work.suspect, work.life) || isOverridden(s, work.suspect, work.life)) {
            return true; // the guard has judged this claim
        }
        Set<FenceToken> aged = s.replica.aged(nowNs);
        long earlier = s.record().orElseThrow().claims().stream()
                .filter(claim -> claim.token().compareTo(work.requireToken()) < 0 && !aged.contains(claim.token()))
                .filter(claim -> !claim.binds(work.suspect, work.life) && mayHavePoweredOff(claim))
                .count();
        return earlier < limit(s);
    }

    /** A proof by another method may have overtaken the power-off, so only the host's own news rules it out. */
    private static boolean mayHavePoweredOff(Claim claim) {
        return claim.stage() != ClaimStage.WITHDRAWN
                && !isProvenBy(claim, Rung.REBORN)
                && !isProvenBy(claim, Rung.HOST_SAYS);
    }

    private static boolean isHarmless(FencingState s, Claim claim, long nowNs) {
        return isProvenBy(claim, Rung.TIME)
                || isProvenBy(claim, Rung.PILL)
                || (s.config.ladder().waitsForLease()
                        && !s.config.ladder().of(claim.suspect()).powered()
                        && hasFencedItself(s, claim.suspect(), claim.incarnation(), nowNs));
    }

    private static boolean isProvenBy(Claim claim, Rung rung) {
        return claim.proof().filter(proof -> proof.rung() == rung).isPresent();
    }

    private static boolean hasFencedItself(FencingState s, HostId host, Incarnation life, long nowNs) {
        return fencesItself(s, host, life) && SuspectLease.isOver(s, host, life, List.of(), nowNs);
    }

    /** Armed, or unarmed only because it has no protected VM. */
    private static boolean fencesItself(FencingState s, HostId host, Incarnation life) {
        return s.detector
                .terms(host, life)
                .filter(shown -> shown.terms().withArmed(true).isEndEnforced())
                .isPresent();
    }

    private static boolean isOverridden(FencingState s, HostId suspect, Incarnation life) {
        OperatorWord word = s.words.get(suspect);
        return word != null && word.life().equals(life) && word.overridesStorm();
    }

    private static boolean isDefault(FencingState s) {
        return s.config.stormLimit() == 0;
    }

    private static int limit(FencingState s) {
        return isDefault(s) ? Quorum.stormShare(s.record().orElseThrow().size()) : s.config.stormLimit();
    }
}
