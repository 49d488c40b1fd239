package io.quorumfence.coordinator.cell.core;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Spares the planner and the status from recomputing a result whose inputs have not changed. One thread owns it. */
public final class Inputs {
    /** No result lasts longer. That bounds the effect of what the inputs round off, such as a host's free memory. */
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(1);

    private List<?> values = List.of();
    private long version;
    private long nowNs;

    /** Says from which inputs a result was computed, and when. */
    public record Stamp(long version, long atNs) {
        /** Of a result that was never computed. */
        public static final Stamp NONE = new Stamp(-1, Long.MIN_VALUE);
    }

    /** @param now values that never change, and that {@code equals} compares */
    public void observe(List<?> now, long nowNs) {
        if (!now.equals(values)) {
            version++;
        }
        values = now;
        this.nowNs = nowNs;
    }

    public Stamp stamp() {
        return new Stamp(version, nowNs);
    }

    public boolean isCurrent(Stamp result) {
        return result.version == version && nowNs - result.atNs < KEPT_NS;
    }
}
