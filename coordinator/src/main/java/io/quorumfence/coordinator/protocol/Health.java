package io.quorumfence.coordinator.protocol;

/** Whether a cell would survive its next host failure, from best to worst. */
public enum Health implements Word {
    HEALTHY,
    /** Something is wrong, or would be after the next host failure. */
    DEGRADED,
    /** No host can be fenced and no permit issued now. */
    CRITICAL
}
