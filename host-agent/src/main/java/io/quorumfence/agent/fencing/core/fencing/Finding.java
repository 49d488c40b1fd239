package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Proof;

/** What a fencing method has found. Only the ladder acts on it. */
sealed interface Finding {
    /** The method waits, and has nothing new to say. */
    Finding NOTHING_NEW = new Waiting("");

    /** The suspect's VMs are gone. The detail is for the status. */
    record Proven(Proof proof, String detail) implements Finding {
        Proven(Proof proof) {
            this(proof, "");
        }
    }

    /** The method has no proof yet. */
    record Waiting(String reason) implements Finding {}

    /** This host cannot use the method, but a peer may be able to. */
    record Unusable(String reason) implements Finding {}
}
