package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets components read this host's incarnation and phase, to decide whether it may renew, vote or start VMs. */
public interface HostView {
    HostPhase phase();

    /** The present incarnation, joined or not; null before one has begun. */
    @Nullable
    Incarnation incarnation();

    /** The present incarnation; throws before one has begun. */
    Incarnation requireIncarnation();

    /** Whether this incarnation has joined, and its lease has not expired for good. */
    boolean isJoined();

    /** An unjoined incarnation's number may be taken again by the next boot, which would look old (decision 0010). */
    boolean isShown();

    /** Whether the host is being shut down, and no VM can start behind the agent's back. */
    boolean goesDown();

    /** The revision of the order to shut the cell down, if the host goes down for that. */
    default Optional<Long> cellOrder() {
        return Optional.empty();
    }

    /** Since when this process has taken its steps without a pause. */
    long awakeSinceNs();
}
