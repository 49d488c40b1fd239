package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.base.Timing;

/** Since when this process has run without a pause. It cannot call a host silent for a time that it slept through. */
final class Awake {
    private long stepNs = Timing.NEVER;
    private long sinceNs = Timing.NEVER;

    /** At every step, before anything else is judged. */
    void step(long beatNs, long nowNs) {
        if (nowNs - stepNs > 2 * beatNs) {
            sinceNs = nowNs;
        }
        stepNs = nowNs;
    }

    long sinceNs() {
        return sinceNs;
    }
}
