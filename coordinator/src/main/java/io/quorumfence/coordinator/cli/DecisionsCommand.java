package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Decisions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf decisions}. */
@Command(name = "decisions", description = "Lists the verdicts on start and fence requests, newest first.")
final class DecisionsCommand implements Runnable {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(names = "--limit", paramLabel = "N", description = "how many, up to 1000; default 20")
    private int limit = 20;

    @Override
    public void run() {
        Received<Decisions> listed = Received.get(qf, "/v1/decisions?limit=" + limit, Decisions.class);
        listed.print(qf, DecisionScreen.history(listed.value()));
    }
}
