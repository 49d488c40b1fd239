package io.quorumfence.coordinator.access;

import java.util.Arrays;
import java.util.Locale;

/** What a caller may do. Each role includes the roles declared before it. */
public enum Role {
    /** Reads status, history and metrics. */
    READ,
    /** Asks for permits and redeems them, as a cloud does. */
    GATE,
    /** Changes the cell, and may confirm that a host is dead. */
    OPERATE;

    /**
     * The role of this name, in any letter case.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Role of(String word) {
        return Arrays.stream(values())
                .filter(role -> role.name().equalsIgnoreCase(word.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the role must be read, gate or operate"));
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }
}
