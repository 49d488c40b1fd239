package io.quorumfence.agent.effect.alert;

import io.quorumfence.agent.host.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A program with the JSON on its standard input; exit code 0 is a delivery. It is killed, with its children, when it
 * needs longer than the timeout. No shell, no inherited environment; what it prints is not read.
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
