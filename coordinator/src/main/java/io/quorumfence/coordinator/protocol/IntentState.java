package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator's command about one VM, and what has come of it.
 *
 * @param state open, done or failed
 * @param host where the VM is to be, or is once the intent is done; null while that is not settled
 * @param detail what it waits for, or why it has failed
 * @param changed false while it is open, and for the start of a VM that ran or the stop of one that did not
 * @param partners the names of the VMs that migrate with it
 */
@JsonInclude(NON_NULL)
public record IntentState(
        String id,
        String vm,
        String goal,
        String by,
        String why,
        long remainingMs,
        String state,
        @Nullable String host,
        String code,
        String detail,
        boolean changed,
        List<String> partners) {
    /** Has the intent's id in the answer to the command. */
    public static final String HEADER = "Quorumfence-Intent";
}
