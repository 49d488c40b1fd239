package io.quorumfence.agent.fencing;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.Observation;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Where decisions are kept before they take effect. All methods return at once, on any thread. */
public interface EventLog {

    /** Completes when the events are kept, on disk or on tmpfs; exceptionally when they could not be. */
    CompletionStage<Void> append(List<JournalEvent> events, long nowNs);

    /** Keeps that the core was woken, as cheaply as its many times a second demand. */
    void ticked(long nowNs);

    /** Keeps what the core took in, batched and without a flush; may drop under pressure, leaving a marked gap. */
    void observed(Observation observation, long nowNs);

    /** Offers the state after a step and its events, on the thread that steps it. What is kept must be copied. */
    default void reached(AgentState state, long nowNs) {}
}
