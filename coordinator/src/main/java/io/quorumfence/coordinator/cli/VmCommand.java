package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code qf vm}, and {@code qf vm class}. */
@Command(
        name = "vm",
        description = "VMs: where they run, their classes and their restart policies.",
        subcommands = {
            VmCommand.SetClass.class,
            VmStartCommand.class,
            VmStopCommands.ShutDown.class,
            VmStopCommands.Destroy.class,
            VmRecoveryCommands.Migrate.class,
            VmRecoveryCommands.Policy.class,
            VmRecoveryCommands.Retry.class,
            VmRecoveryCommands.Forget.class
        })
final class VmCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    private static String awaited(List<String> hosts) {
        return Text.after("waits for ", String.join(", ", hosts));
    }

    /** The change is decided in the cell record. */
    @Command(
            name = "class",
            description = "Takes a VM out of protection (ignore), or puts it back (protected). Fencing does not"
                    + " stop an ignored VM, and it gets no permit to start elsewhere.")
    static final class SetClass implements Runnable {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private VmCommand parent;

        @Parameters(index = "0", paramLabel = "VM")
        @SuppressWarnings("NullAway.Init")
        private String vm;

        @Parameters(index = "1", paramLabel = "CLASS", description = "ignore or protected")
        @SuppressWarnings("NullAway.Init")
        private String vmClass;

        @Mixin
        private CellOption cell = new CellOption();

        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the cell record")
        @SuppressWarnings("NullAway.Init")
        private String why;

        @Override
        public void run() {
            String path = "/v1/vms/" + Text.encoded(vm) + "/class" + Text.inCell(cell.name);
            Received<Receipts.VmClass> now = Received.change(
                    parent.qf,
                    path,
                    new Requests.ClassChange(vmClass, by.name, why),
                    Receipts.VmClass.class,
                    "NOT changed: ");
            now.print(parent.qf, List.of(line(now.value())));
        }

        private String line(Receipts.VmClass now) {
            return switch (now.vmClass()) {
                case "ignore" -> "IGNORED: VM " + vm + " is left alone from now on, and gets no permit";
                case "leaving" ->
                    "LEAVING: VM " + vm + " is protected again once every host has seen the change; "
                            + awaited(now.awaited());
                default -> "PROTECTED: VM " + vm;
            };
        }
    }
}
