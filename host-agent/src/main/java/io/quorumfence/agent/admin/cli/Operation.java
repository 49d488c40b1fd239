package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import picocli.CommandLine.Model.CommandSpec;

/** The work of an operator's command, wrapped so that an expected failure shows as a message, not a stack trace. */
interface Operation {
    /** Returns the exit code. */
    int run() throws IOException, InterruptedException;

    /** Turns an expected failure into one message and an exit code. */
    static int reported(CommandSpec spec, Operation operation) {
        StartException failure;
        try {
            return operation.run();
        } catch (StartException e) {
            failure = e;
        } catch (IllegalArgumentException e) {
            failure = new StartException(String.valueOf(e.getMessage()), e);
        } catch (IOException | UncheckedIOException e) {
            failure = StartException.unavailable(Causes.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = StartException.unavailable("interrupted");
        }
        spec.commandLine().getErr().println("qf " + spec.name() + ": " + failure.getMessage());
        return failure.exitCode();
    }
}
