package io.quorumfence.model;

/** A permit's stage. A start (REDEEMED) and a timeout (ENDED) race in the record, and only one wins (rule 11). */
public enum PermitStage {
    GRANTED,
    REDEEMED,
    ENDED
}
