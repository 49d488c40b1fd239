package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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

    private static String awaited(List<String> hosts) {
        return Text.after("waits for ", String.join(", ", hosts));
    }

    /** The change is decided in the cell record. */
    @Command(
            name = "class",
            description = "Takes a VM out of protection (ignore), or puts it back (protected). Fencing does not"
                    + " stop an ignored VM, and it gets no permit to start elsewhere.")
    static final class SetClass extends Subcommand.InCell {
        @Parameters(index = "0", paramLabel = "VM")
        private String vm;

        @Parameters(index = "1", paramLabel = "CLASS", description = "ignore or protected")
        private String vmClass;

        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the cell record")
        private String why;

        @Override
        int run() {
            String path = "/v1/vms/" + Text.encoded(vm) + "/class" + Text.inCell(cell);
            Received<Receipts.VmClass> now = qf.change(
                    path, new Requests.ClassChange(vmClass, by.name, why), Receipts.VmClass.class, "NOT changed: ");
            now.print(qf, List.of(line(now.value())));
            return Exit.OK;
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
