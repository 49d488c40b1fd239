package io.quorumfence.agent.alert;

import io.quorumfence.agent.host.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Delivers an alert to the site's own program, as JSON on its standard input; exit code 0 is a delivery. The program is
 * killed, with its children, when it needs longer than the timeout. It gets no shell and no inherited environment, and
 * what it prints is not read.
 */
final class CommandChannel implements AlertChannel {
    private final List<String> command;
    private final Duration timeout;

    CommandChannel(List<String> command, Duration timeout) {
        this.command = List.copyOf(command);
        this.timeout = timeout;
    }

    @Override
    public String name() {
        return "command";
    }

    @Override
    public void attempt(String json) throws IOException {
        Program.isolated(command).execute(json, timeout);
    }
}
