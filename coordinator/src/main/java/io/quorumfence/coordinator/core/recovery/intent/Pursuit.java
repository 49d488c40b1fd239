package io.quorumfence.coordinator.core.recovery.intent;

import io.quorumfence.coordinator.core.recovery.lifecycle.Pass;

/** What one kind of goal takes. {@link Intents} calls it in each pass, by the stage of its {@link Request}. */
interface Pursuit {
    /** The hosts have looked at the VM. Accepts or ends the request, or leaves it to a later pass. */
    void admit(Pass pass);

    /** Ends the request if its goal is reached. */
    void check(Pass pass);

    /** Works towards the goal, or withdraws the request. */
    void pursue(Pass pass);

    /** Undoes what a withdrawn request has left, and returns whether nothing can follow from it any more. */
    boolean settle(Pass pass);

    /** Whether the operator may hear that the request is accepted. */
    default boolean hasBegun() {
        return true;
    }

    /** Why it fails at its deadline. */
    String overdue(Pass pass);
}
