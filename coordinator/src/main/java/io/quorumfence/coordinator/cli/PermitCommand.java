package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code qf permit end ID}. */
@Command(name = "permit", description = "One permit.", subcommands = PermitCommand.End.class)
final class PermitCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    /** For a start that has failed. */
    @Command(
            name = "end",
            description = "Ends a permit, so that its VM can get another. A redeemed permit needs --idle, and ends once"
                    + " its destination sees that the VM is not there. Exit code 0 ended, 4 it ends soon.")
    static final class End implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private PermitCommand parent;

        @Parameters(paramLabel = "ID", description = "the number of the permit")
        private long id;

        @Option(names = "--idle", description = "confirms that nothing is starting the VM on its destination")
        private boolean idle;

        @Mixin
        private CellOption cell = new CellOption();

        @Mixin
        private ByOption by = new ByOption();

        @Override
        public Integer call() {
            CoordinatorClient.Answer answer = parent.qf
                    .client()
                    .post(
                            "/v1/permits/" + id + "/end" + Text.inCell(cell.name),
                            ApiJson.object(new Requests.PermitEnd(by.name, idle)),
                            Duration.ZERO);
            if (answer.status() != 200 && answer.status() != 202) {
                throw Received.fault(answer, "NOT ended: ");
            }
            boolean ended = answer.status() == 200;
            String line = ended
                    ? "ENDED permit " + id
                    : "ENDS SOON: "
                            + Received.of(answer.body(), Receipts.PermitEnding.class)
                                    .value()
                                    .detail();
            Text.print(parent.qf, answer.body(), List.of(line));
            return ended ? Exit.OK : Exit.PENDING;
        }
    }
}
