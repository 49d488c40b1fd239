package io.quorumfence.model;

import java.util.Optional;

/** A fence claim: the decision in the cell record that the claimer fences one incarnation of the suspect. */
public record Claim(
        FenceToken token,
        HostId suspect,
        Incarnation incarnation,
        HostId claimer,
        Incarnation claimerIncarnation,
        ClaimStage stage,
        Optional<Proof> proof) {
    public Claim {
        if ((stage == ClaimStage.PROVEN) != proof.isPresent()) {
            throw new IllegalArgumentException("claim " + token + " at " + stage + " with proof " + proof);
        }
    }

    /** A proven claim by which a host itself declares its incarnation over, although no peer has fenced it. */
    public static Claim ownWord(FenceToken token, HostId host, Incarnation incarnation, Proof proof) {
        return new Claim(token, host, incarnation, host, incarnation, ClaimStage.PROVEN, Optional.of(proof));
    }

    /** Hashes only the token, which is unique within a cell. */
    @Override
    public int hashCode() {
        return token.hashCode();
    }

    public boolean isOpen() {
        return stage.isOpen();
    }

    /** Whether nobody claimed the host: it has said itself that this incarnation is over (decisions 0120 and 0202). */
    public boolean isOwnWord() {
        return claimer.equals(suspect);
    }

    public boolean isProven() {
        return stage == ClaimStage.PROVEN;
    }

    /** Whether the claim covers this incarnation: it covers the named and earlier ones, no later one (rule 3). */
    public boolean binds(HostId host, Incarnation hostIncarnation) {
        return suspect.equals(host) && hostIncarnation.counter() <= incarnation.counter();
    }

    public Claim at(ClaimStage next) {
        return new Claim(token, suspect, incarnation, claimer, claimerIncarnation, next, Optional.empty());
    }

    public Claim proven(Proof by) {
        return new Claim(token, suspect, incarnation, claimer, claimerIncarnation, ClaimStage.PROVEN, Optional.of(by));
    }

    public Claim takenOverBy(HostId newClaimer, Incarnation itsIncarnation) {
        return new Claim(token, suspect, incarnation, newClaimer, itsIncarnation, stage, proof);
    }
}
