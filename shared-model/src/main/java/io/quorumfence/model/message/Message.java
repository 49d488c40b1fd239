package io.quorumfence.model.message;

import org.jspecify.annotations.Nullable;

/** An alert or a refusal in general. Whoever raises it adds a detail that names the host, the VM and the cause. */
public sealed interface Message permits AlertCode, RefusalCode {
    record Wording(String code, String sentence, String remedy) {}

    Wording wording();

    /** Stable: programs, scenarios and older peers compare it. */
    default String code() {
        return wording().code();
    }

    /** What is the matter, in whole sentences. */
    default String sentence() {
        return wording().sentence();
    }

    /** What an operator does next, in whole sentences. {@code HOST}, {@code VM} and {@code ID} are placeholders. */
    default String remedy() {
        return wording().remedy();
    }

    /** The section of the manual, as a path from the repository's root with a fragment. */
    String anchor();

    /** Whether a code that came over the wire or from a file is this one. */
    default boolean is(@Nullable String other) {
        return code().equals(other);
    }
}
