package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;

/** Carries out one kind of goal. {@link Intents} calls it in each pass, by the stage of the intent. */
interface IntentHandler {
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
