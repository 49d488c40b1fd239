package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answers to many start requests. Only an evacuation has {@code id}, {@code host} and {@code vms}.
 *
 * @param counts by verdict
 */
@JsonInclude(NON_NULL)
public record BatchAnswer(
        @Nullable String id,
        @Nullable String host,
        @Nullable Integer vms,
        Map<String, Integer> counts,
        List<Result> results) {

    /** The status and body that the request would have had alone. */
    public record Result(String id, int status, Outcome answer) {}
}
