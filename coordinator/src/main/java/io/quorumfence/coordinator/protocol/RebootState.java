package io.quorumfence.coordinator.protocol;

import java.util.Optional;
import java.util.stream.Stream;

/** What {@code qf cell reboot} last said of its round. The history stores the word as the kind of an event. */
public enum RebootState implements Word {
    REBOOT_RUNNING,
    REBOOT_HALTED,
    /** It has finished, or was cancelled. */
    REBOOT_ENDED;

    public static Optional<RebootState> of(String word) {
        return Stream.of(values()).filter(state -> state.word().equals(word)).findFirst();
    }
}
