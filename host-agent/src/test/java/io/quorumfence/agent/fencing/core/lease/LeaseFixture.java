package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;

/** Puts a lease into states that take many steps to reach. */
public final class LeaseFixture {
    private LeaseFixture() {}

    public static void renewByStorage(Lease lease, long startNs) {
        lease.s.renewals.renewedByStorage(startNs);
    }

    public static void tellKeeper(Lease lease, long expiryNs) {
        lease.s.renewals.toldExpiryNs = expiryNs;
    }

    public static void beginArming(Lease lease) {
        lease.s.arming.state = Arming.State.ARMING;
    }

    public static void setTermsVersion(Lease lease, long version) {
        lease.s.arming.termsVersion = version;
    }

    /** Checks for an early warning alone, without the end of the lease. */
    public static void warn(Lease lease, long nowNs, Out out) {
        EarlyWarning.check(lease.s, nowNs, out);
    }
}
