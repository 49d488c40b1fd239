package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf host show|release|fence|confirm-dead|evacuate HOST}. */
@Command(
        name = "host",
        description = "Shows, drains, releases, fences or confirms dead one host.",
        subcommands = {
            HostCommand.Show.class,
            HostCommand.Release.class,
            ConfirmDeadCommand.class,
            FenceHostCommand.class,
            EvacuateCommand.class,
            DrainCommands.Drain.class,
            DrainCommands.Resume.class,
            DrainCommands.Return.class
        })
final class HostCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    /** Everything that is known of one host, and who knows it. */
    @Command(name = "show", description = "Shows a host's lease, storages and VMs, and how each peer sees it.")
    static final class Show implements Runnable {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private HostCommand parent;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedHost host;

        @Override
        public void run() {
            Received<HostDetail> shown = Received.get(parent.qf, host.path(""), HostDetail.class);
            shown.print(parent.qf, HostScreens.show(shown.value()));
        }
    }

    Qf qf() {
        return qf;
    }

    /** Ends the quarantine of a fenced host. */
    @Command(
            name = "release",
            description = "Lets a fenced host that waits for an operator (rejoin: operator) take VMs again.")
    static final class Release implements Runnable {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private HostCommand parent;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedHost host;

        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the host's journal")
        @SuppressWarnings("NullAway.Init")
        private String why;

        @Override
        public void run() {
            Received.change(
                            parent.qf,
                            host.path("/release"),
                            new Requests.Release(by.name, why),
                            Receipts.Released.class,
                            "NOT released: ")
                    .print(parent.qf, List.of("RELEASED host " + host.name() + ": it takes VMs again"));
        }
    }
}
