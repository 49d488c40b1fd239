package io.quorumfence.coordinator.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** The history for {@code qf report}. Operators read it with {@code qf explain} and on the live page. */
@Command(name = "events", hidden = true, description = "Prints the newest events as JSON.")
final class EventsCommand implements Runnable {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Override
    public void run() {
        CoordinatorClient.Answer answer = qf.client().look("/v1/events?limit=1000");
        if (answer.status() != 200) {
            throw CoordinatorClient.fault(answer);
        }
        Text.print(qf, answer.body(), answer.body().encodePrettily().lines().toList());
    }
}
