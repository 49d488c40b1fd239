package io.quorumfence.agent.fencing.core.lease;

/**
 * What other components need the watchdog armed for.
 *
 * @param startWaits a protected VM is about to start
 * @param holdsWrites the kernel may still hold writes of a protected VM that has ended
 * @param powerFences this host may power another one off, or is about to
 */
public record ArmingDemand(boolean startWaits, boolean holdsWrites, boolean powerFences) {}
