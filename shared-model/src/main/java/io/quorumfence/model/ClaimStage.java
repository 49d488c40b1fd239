package io.quorumfence.model;

/** How far a fence claim has come in the cell record. It never leaves one of the last three (rules 7 and 8). */
public enum ClaimStage {
    CLAIMED,
    POWER_INTENT,
    PROVEN,
    WITHDRAWN,
    ABANDONED;

    /** Open claims bind the suspect and everybody who applied them. */
    public boolean isOpen() {
        return this == CLAIMED || this == POWER_INTENT;
    }
}
