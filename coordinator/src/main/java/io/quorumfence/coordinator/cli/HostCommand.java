package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf host show|release|fence|confirm-dead|evacuate HOST}. */
@Command(
        name = "host",
        description = "Shows, drains, releases, fences or confirms dead one host.",
        subcommands = {
            HostCommand.Show.class,
            HostCommand.Release.class,
            FencingCommand.ConfirmDead.class,
            FencingCommand.Fence.class,
            EvacuateCommand.class,
            DrainCommands.Drain.class,
            DrainCommands.Resume.class,
            DrainCommands.Return.class
        })
final class HostCommand {

    /** Everything that is known of one host, and who knows it. */
    @Command(name = "show", description = "Shows a host's lease, storages and VMs, and how each peer sees it.")
    static final class Show extends Subcommand.OnHost {
        @Override
        int run() {
            Received<HostDetail> shown = qf.get(path(""), HostDetail.class);
            shown.print(qf, HostScreens.show(shown.value()));
            return Exit.OK;
        }
    }

    /** Ends the quarantine of a fenced host. */
    @Command(
            name = "release",
            description = "Lets a fenced host that waits for an operator (rejoin: operator) take VMs again.")
    static final class Release extends Subcommand.OnHost {
        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the host's journal")
        private String why;

        @Override
        int run() {
            qf.change(path("/release"), new Requests.Release(by.name, why), Receipts.Released.class, "NOT released: ")
                    .print(qf, List.of("RELEASED host " + host + ": it takes VMs again"));
            return Exit.OK;
        }
    }
}
