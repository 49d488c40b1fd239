package io.quorumfence.agent.core.lease;

/**
 * Whether the keeper holds a finite expiry, and whether peers know. Rule 4: stronger terms reach the keeper first, then
 * go out; weaker ones take effect after both majorities have them. Rule 12: nothing starts before ARMED.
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
    /** Grows with every change of the published terms; lanes and rounds remember which one they carried. */
    long termsVersion = 1;

    /** A planned restart: a longer T_self is published, and is the lease's length once both majorities have it. */
    boolean longerTold;

    boolean longerHeld;
    /** Whether this process is about to end for its successor: siblings are asked to wait for that one (rule 16). */
    boolean leaving;

    boolean published() {
        return state == State.ARMING || state == State.ARMED;
    }

    boolean bounded() {
        return state != State.UNARMED;
    }

    Arming copy() {
        Arming twin = new Arming();
        twin.state = state;
        twin.termsVersion = termsVersion;
        twin.longerTold = longerTold;
        twin.longerHeld = longerHeld;
        twin.leaving = leaving;
        return twin;
    }
}
