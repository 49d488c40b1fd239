package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An error in the form of RFC 9457.
 *
 * @param type a URI that ends with the code
 * @param retryable the same request may succeed later
 * @param remedy what to do about it; absent for a code that this release does not know
 * @param field the field of a refused policy that is at fault, so that a form can show the error beside it
 */
public record Problem(
        String type,
        String title,
        int status,
        String code,
        String detail,
        boolean retryable,
        @JsonInclude(NON_NULL) @Nullable String remedy,
        @JsonInclude(NON_NULL) @Nullable String field)
        implements Outcome {
    public Problem(
            String type,
            String title,
            int status,
            String code,
            String detail,
            boolean retryable,
            @Nullable String remedy) {
        this(type, title, status, code, detail, retryable, remedy, null);
    }

    public Problem about(String faultyField) {
        return new Problem(type, title, status, code, detail, retryable, remedy, faultyField);
    }

    public static String typeOf(String code) {
        return "https://quorumfence.io/problems/" + code;
    }
}
