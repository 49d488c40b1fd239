package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * One piece of evidence behind a verdict.
 *
 * @param who the observer: a host, {@code coordinator} or {@code record}
 * @param host the host that it is about
 * @param plane {@code storage} or a network
 * @param ageMs how old it was when the verdict was given
 */
@JsonInclude(NON_NULL)
public record Observation(
        String who,
        String host,
        String saw,
        @Nullable String plane,
        @Nullable Long ageMs) {}
