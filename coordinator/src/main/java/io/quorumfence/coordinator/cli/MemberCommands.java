package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.message.Phrases;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf cell add-host|remove-host}: who belongs to a running cell (decision 0120). */
final class MemberCommands {
    private MemberCommands() {}

    /** Which host, and in whose name. */
    abstract static class Change extends Subcommand.InCell {
        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the journal")
        private String why = "";

        @Parameters(index = "0", paramLabel = "HOST", description = "its name in agent.yaml")
        private String host = "";

        int send(String what, boolean off) {
            Received<Receipts.Membership> now = qf.change(
                    "/v1/members/" + Text.encoded(host) + Text.inCell(cell),
                    new Requests.MemberChange(what, off ? true : null, by.name, why),
                    Receipts.Membership.class,
                    "NOT changed: ");
            now.print(qf, List.of(line(now.value())));
            return Exit.OK;
        }

        private String line(Receipts.Membership now) {
            String size = Phrases.count(now.hosts(), "host") + " and survives the loss of " + now.survivesAtOnce()
                    + " at the same instant";
            return switch (now.state()) {
                case "expected" ->
                    "EXPECTED: host " + host + " may join, and counts from then on; the cell then has " + size;
                case "member" -> "MEMBER: host " + host + " has joined; the cell has " + size;
                case "leaving" ->
                    "LEAVING: host " + host + " gets no VM any more, and leaves once it has none; the cell then has "
                            + size;
                default -> "REMOVED: host " + host + " has left; the cell has " + size;
            };
        }
    }

    @Command(
            name = "add-host",
            description = "Lets a host join a cell that has no cell file; in any other, use qf cell apply. First add it"
                    + " at the end of members in agent.yaml of every host, and reload the agents.")
    static final class AddHost extends Change {
        @Override
        int run() {
            return send("add", false);
        }
    }

    @Command(
            name = "remove-host",
            description = "Takes a host out of the running cell. First move its VMs away; nothing is stopped for it.")
    static final class RemoveHost extends Change {
        @Option(names = "--off", description = "confirms that a failed host is switched off and will not come back")
        private boolean off;

        @Override
        int run() {
            return send("remove", off);
        }
    }
}
