package io.quorumfence.agent.fencing.core.base;

import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.step.Step;
import java.util.ArrayList;
import java.util.List;

/** Collects the commands and the journal events of one step of the core. */
public final class Out {
    private List<Command> commands = List.of();
    private List<JournalEvent> events = List.of();

    /** Most steps tell no event, and command nothing, or only to move the expiry. */
    public Step step() {
        return new Step(commands, events);
    }

    public void command(Command command) {
        if (commands.isEmpty()) {
            commands = List.of(command);
            return;
        }
        commands = commands.size() == 1 ? new ArrayList<>(commands) : commands;
        commands.add(command);
    }

    public void event(JournalEvent event) {
        events = events.isEmpty() ? new ArrayList<>(4) : events;
        events.add(event);
    }
}
