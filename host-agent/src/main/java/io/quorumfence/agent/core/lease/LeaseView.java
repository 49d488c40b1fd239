package io.quorumfence.agent.core.lease;

/** Read access to this host's lease and to what it has promised about its end. */
public interface LeaseView {
    /** Whether this host has joined and its lease is not over. */
    boolean lives(long nowNs);

    /** When the lease ends unless it is renewed. */
    long endNs();

    /** Whether a mailbox holds a claim on this incarnation that is not spent. */
    boolean isHeld();

    /** Whether the keeper holds a finite expiry. */
    boolean isEndPromised();

    /** Whether beats and rounds say so, and the keeper feeds the watchdog that enforces it. */
    boolean isEndEnforced();

    /** Whether a majority knows of the promised end, so that a protected VM may start. */
    boolean isArmed();
}
