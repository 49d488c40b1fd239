package io.quorumfence.agent.core.host;

import io.quorumfence.agent.core.base.Timing;

/** Since when this process takes its steps without a pause: of what it slept through it can say nothing. */
final class Awake {
    private long stepNs = Timing.NEVER;
    private long sinceNs = Timing.NEVER;

    Awake copy() {
        Awake twin = new Awake();
        twin.stepNs = stepNs;
        twin.sinceNs = sinceNs;
        return twin;
    }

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
