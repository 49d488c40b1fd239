package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Terms;

/** Lets components read this host's lease and its promised end, to decide whether it may start VMs or fence a peer. */
public interface LeaseView {
    /** Whether this host has joined and its lease is not over. */
    boolean lives(long nowNs);

    /** When the lease ends unless it is renewed. */
    long endNs();

    /** How long a renewal lasts. */
    long lengthNs();

    /** What beats and rounds promise now, apart from a hold. */
    Terms terms();

    /** Whether a mailbox holds a claim on this incarnation that is not spent. */
    boolean isHeld();

    /** Whether the keeper holds a finite expiry. */
    boolean isEndPromised();

    /** Whether beats and rounds say so, and the keeper feeds the watchdog that enforces it. */
    boolean isEndEnforced();

    /** Whether a majority knows of the promised end, so that a protected VM may start. */
    boolean isArmed();

    /** Whether an operator's hold lasts, so that this host stops no VM and fences no peer. */
    default boolean isOnHold(long nowNs) {
        return false;
    }

    /** Whether this incarnation has frozen its VMs and waits for a new lease. */
    default boolean isFrozen() {
        return false;
    }

    /** Whether this host has just come back from an outage that the peer may still be frozen in. */
    default boolean awaitsReturnOf(HostId peer, long nowNs) {
        return false;
    }
}
