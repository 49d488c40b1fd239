package io.quorumfence.model.message;

import org.jspecify.annotations.Nullable;

/** An alert or a refusal in general. Whoever raises it adds a detail that names the host, the VM and the cause. */
public sealed interface Message permits AlertCode, RefusalCode {
    /** Stable: programs, scenarios and older peers compare it. */
    String code();

    /** What is the matter, in whole sentences. */
    String sentence();

    /** What an operator does next, in whole sentences. {@code HOST}, {@code VM} and {@code ID} are placeholders. */
    String remedy();

    /** The section of the manual, as a path from the repository's root with a fragment. */
    String anchor();

    /** Whether a code that came over the wire or from a file is this one. */
    default boolean is(@Nullable String other) {
        return code().equals(other);
    }
}
