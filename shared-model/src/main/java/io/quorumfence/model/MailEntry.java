package io.quorumfence.model;

/**
 * A fence claim as its claimer writes it to the suspect's mailbox on one storage, to stop the suspect's renewals. Each
 * claimer has its own entry, so that another's late write cannot replace it (rule 5).
 *
 * @param suspectCounter the claim binds every incarnation up to this one
 * @param recordVersion the record version in which the claim was decided: the suspect reads at least that far
 */
public record MailEntry(
        HostId claimer, HostId suspect, long suspectCounter, FenceToken token, MailStage stage, long recordVersion) {
    /** The counter of a seal: mail that stops all renewals on a storage that the cell is leaving (rule 22). */
    public static final long EVERY_INCARNATION = Long.MAX_VALUE;

    /** Whether this is a seal. Its version may not be decided yet; the one before is. */
    public boolean sealsStorage() {
        return suspectCounter == EVERY_INCARNATION;
    }

    /** Whether the entry covers this incarnation: it covers the named and earlier ones, no later one (rule 3). */
    public boolean binds(Incarnation incarnation) {
        return incarnation.counter() <= suspectCounter;
    }
}
