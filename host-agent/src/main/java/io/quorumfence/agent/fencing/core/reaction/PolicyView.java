package io.quorumfence.agent.fencing.core.reaction;

import io.quorumfence.model.SelfFenceAction;

/** Lets components read the self-fence action in force, which decides what end this host may promise its peers. */
public interface PolicyView {
    /** What this host does when a lease ends of which it has promised nothing. */
    SelfFenceAction inForce();

    /** Whether this host can promise an end that its watchdog enforces. */
    boolean canArm();

    /** Grows when an incarnation begins or ends, or loses its lease. Alerts are then checked without delay. */
    long transitions();
}
