package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf permit end ID}: lets an operator end a VM's permit, which would keep the VM from getting another. */
@Command(name = "permit", description = "One permit.", subcommands = PermitCommand.End.class)
final class PermitCommand {

    /** For a start that has failed. */
    @Command(
            name = "end",
            description = "Ends a permit, so that its VM can get another. A redeemed permit needs --idle, and ends once"
                    + " its destination sees that the VM is not there. Exit code 0 ended, 4 it ends soon.")
    static final class End extends Subcommand.InCell {
        @Parameters(paramLabel = "ID", description = "the number of the permit")
        private long id;

        @Option(names = "--idle", description = "confirms that nothing is starting the VM on its destination")
        private boolean idle;

        @Mixin
        private ByOption by = new ByOption();

        @Override
        int run() {
            CoordinatorClient.Answer answer = qf.client()
                    .post("/v1/permits/" + id + "/end" + Text.inCell(cell), new Requests.PermitEnd(by.name, idle));
            answer.expect("NOT ended: ", 200, 202);
            boolean ended = answer.status() == 200;
            String line = ended
                    ? "ENDED permit " + id
                    : "ENDS SOON: " + answer.value(Receipts.PermitEnding.class).detail();
            Text.print(qf, answer.body(), List.of(line));
            return ended ? Exit.OK : Exit.PENDING;
        }
    }
}
