package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Decisions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf decisions}: lists past verdicts, so that an operator can trace why a start was allowed or refused. */
@Command(name = "decisions", description = "Lists the verdicts on start and fence requests, newest first.")
final class DecisionsCommand extends Subcommand {
    @Option(names = "--limit", paramLabel = "N", description = "how many, up to 1000; default 20")
    private int limit = 20;

    @Override
    int run() {
        Received<Decisions> listed = qf.get("/v1/decisions?limit=" + limit, Decisions.class);
        listed.print(qf, DecisionScreen.history(listed.value()));
        return Exit.OK;
    }
}
