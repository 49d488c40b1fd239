package io.quorumfence.coordinator.cell;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import org.jspecify.annotations.Nullable;

/**
 * What became of an operator's order, or of the question for a page, at one agent.
 *
 * @param status of the agent's HTTP answer; 0 if there was none
 * @param body null unless the agent has carried the order out
 * @param code why it has not; else empty
 * @param isInDoubt no usable answer came, so the agent may have carried the order out anyway
 */
public record AgentReply<A>(
        HostId agent, int status, @Nullable A body, String code, String detail, boolean isInDoubt) {
    public boolean isDone() {
        return body != null;
    }

    /** Whether the agent gave no answer, or none that can be read. */
    public boolean isSilent() {
        return status == 0 || ApiRefusal.AGENT_UNREADABLE.is(code);
    }

    /** The HTTP status that the coordinator gives its own caller. */
    public int relayedStatus() {
        return isDone() ? 200 : isSilent() || status >= 500 ? 503 : 409;
    }

    /** Why it was not carried out, in one line. */
    public String trouble() {
        return status == 0 ? detail : "HTTP " + status + ": " + detail;
    }
}
