package io.quorumfence.model;

/**
 * What one claimer wrote for one suspect on one storage; single writer (rule 5).
 *
 * @param suspectCounter the claim binds every incarnation up to this one
 * @param recordVersion the record version in which the claim was decided: the suspect reads at least that far
 */
public record MailEntry(
        HostId claimer, HostId suspect, long suspectCounter, FenceToken token, MailStage stage, long recordVersion) {
    /** The counter of a seal, which ends the renewals on a closed storage (rule 22). */
    public static final long EVERY_INCARNATION = Long.MAX_VALUE;

    /** Whether this is a seal. Its version may not be decided yet; the one before is. */
    public boolean sealsStorage() {
        return suspectCounter == EVERY_INCARNATION;
    }

    /** Whether the entry speaks of this incarnation: a claim on (S, c) binds every i up to c, none above (rule 3). */
    public boolean binds(Incarnation incarnation) {
        return incarnation.counter() <= suspectCounter;
    }
}
