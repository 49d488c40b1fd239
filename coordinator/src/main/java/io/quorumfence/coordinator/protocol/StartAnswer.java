package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on a start request. With status 409 it also has the fields of a {@link Problem}, from {@code type} on.
 *
 * @param verdict ALLOW, REFUSE, PENDING or CANCELLED
 * @param reason stable code: the fencing method, the reason for the refusal, or what is awaited
 * @param round how often the request was judged
 * @param place in the queue, while the reason is throttled
 * @param vmName absent if this coordinator does not know it
 */
@JsonInclude(NON_NULL)
public record StartAnswer(
        String id,
        String verdict,
        String reason,
        int round,
        Question request,
        @Nullable String vmName,
        List<Observation> evidence,
        @Nullable Before before,
        @Nullable Long decidedInMs,
        @Nullable String detail,
        @Nullable Grant permit,
        @Nullable String awaiting,
        @Nullable Long deadlineInMs,
        @Nullable Integer place,
        @Nullable String wouldChange,
        @Nullable String type,
        @Nullable String title,
        @Nullable Integer status,
        @Nullable String code,
        @Nullable Boolean retryable)
        implements Outcome {

    /** The request as it was asked. */
    public record Question(
            String vm,
            String lastHost,
            String destination,
            List<String> siblings,
            int priority,
            @JsonInclude(NON_NULL) @Nullable String cell) {}

    /**
     * The VM as it was when the request was asked, for putting it back if the start fails.
     *
     * @param state by the last host's own list; unknown if the coordinator never saw it there
     */
    public record Before(
            String vm,
            String lastHost,
            String state,
            @Nullable String listedBy) {}

    /** The permit of an ALLOW. */
    public record Grant(
            long id,
            String vm,
            String destination,
            String stage,
            long expiresInMs,
            @JsonInclude(NON_NULL) @Nullable String redeemUrl) {}
}
