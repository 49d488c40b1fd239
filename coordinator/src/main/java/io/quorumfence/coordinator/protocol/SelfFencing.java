package io.quorumfence.coordinator.protocol;

/** Whether waiting would prove a host fenced if it fell silent, as its peers see it. */
public enum SelfFencing implements Word {
    READY,
    /** It has no VM, and arms its watchdog with the first. */
    IDLE,
    /** Its VMs would need SSH fencing, power fencing or an operator. */
    UNAVAILABLE,
    /** No peer reports on it. */
    UNKNOWN
}
