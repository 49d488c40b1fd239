package io.quorumfence.coordinator.cli;

import picocli.CommandLine.Command;

/** The history for {@code qf report}. Operators read it with {@code qf explain} and on the live page. */
@Command(name = "events", hidden = true, description = "Prints the newest events as JSON.")
final class EventsCommand extends Subcommand {
    @Override
    int run() {
        CoordinatorClient.Answer answer =
                qf.client().look("/v1/events?limit=1000").ok();
        Text.print(qf, answer.body(), answer.body().encodePrettily().lines().toList());
        return Exit.OK;
    }
}
