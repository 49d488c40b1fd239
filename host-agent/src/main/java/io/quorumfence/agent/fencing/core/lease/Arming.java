package io.quorumfence.agent.fencing.core.lease;

/**
 * How far the watchdog is armed: whether the keeper has an expiry, and whether the peers know that. Peers count on the
 * reset that a host publishes, so it arms before it says so, and disarms only after they know (rule 4). A host that can
 * arm starts no protected VM before {@code ARMED}, or time could not prove that VM gone (rule 12).
 */
final class Arming {
    /** UNARMED -> ARMING -> ARMED -> DISARMING -> UNARMED; DISARMING -> ARMING. */
    enum State {
        UNARMED,
        ARMING,
        ARMED,
        DISARMING
    }

    State state = State.UNARMED;
    /** Grows with every change of the published terms; workers and rounds remember which one they carried. */
    long termsVersion = 1;

    boolean published() {
        return state == State.ARMING || state == State.ARMED;
    }

    boolean bounded() {
        return state != State.UNARMED;
    }
}
