package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** An enum whose constants the API spells in lower case with dashes. */
public interface Word {
    String name();

    @JsonValue
    default String word() {
        return of(name());
    }

    /** How the API spells the constant with this name. */
    static String of(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
