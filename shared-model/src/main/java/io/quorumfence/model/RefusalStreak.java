package io.quorumfence.model;

/**
 * Counts the starts that a hook has refused in quick succession. libvirt lists no VMs while its hook waits for news, so
 * a boot or a script with many refused starts must not wait for each of them.
 */
public record RefusalStreak(int length, long lastNs) {
    public static final RefusalStreak NONE = new RefusalStreak(0, 0);

    private static final long GAP_NS = 2_000_000_000L;
    private static final int WAITS_MAX = 2;

    public RefusalStreak refused(long askedNs, long nowNs) {
        return new RefusalStreak(askedNs - lastNs < GAP_NS ? length + 1 : 1, nowNs);
    }

    public boolean allowsWait(long askedNs) {
        return length < WAITS_MAX || askedNs - lastNs >= GAP_NS;
    }
}
