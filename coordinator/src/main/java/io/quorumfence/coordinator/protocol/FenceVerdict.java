package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on a fence request. With status 409 it also has the fields of a {@link Problem}, from {@code type} on.
 *
 * @param level what an ALLOW proves
 * @param hooksEnforce every host that is not fenced answers and enforces the hook; absent in the history
 * @param at only in the history
 */
@JsonInclude(NON_NULL)
public record FenceVerdict(
        String id,
        int round,
        @JsonInclude @Nullable String cell,
        String host,
        @JsonInclude @Nullable String vm,
        @Nullable String vmName,
        String verdict,
        String reason,
        String detail,
        List<Observation> evidence,
        @Nullable Long decidedInMs,
        @Nullable String level,
        @Nullable String at,
        @Nullable Boolean hooksEnforce,
        @Nullable String awaiting,
        @Nullable Long deadlineInMs,
        @Nullable String wouldChange,
        @Nullable String type,
        @Nullable String title,
        @Nullable Integer status,
        @Nullable String code,
        @Nullable Boolean retryable) {}
