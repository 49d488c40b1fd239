package io.quorumfence.step;

import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import java.util.List;

/**
 * What one step of the fencing core decided, for the agent's loop to journal and carry out; the core does no I/O.
 *
 * @param commands what the adapters shall do, in this order
 * @param events what was decided; flushed before any command that {@link Command#needsFlush() needs} it
 */
public record Step(List<Command> commands, List<JournalEvent> events) {
    public Step {
        commands = List.copyOf(commands);
        events = List.copyOf(events);
    }
}
