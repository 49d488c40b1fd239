package io.quorumfence.agent.fencing.core.lease;

/** The renewals of the lease and the stage of arming, for reports. A time is {@code Timing.NEVER} if it never came. */
public record LeaseStatus(long lastRenewalNs, long storageNs, long networkNs, long firstNs, String arming) {}
