package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Hosts;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** {@code qf hosts}. */
@Command(name = "hosts", description = "Lists the hosts of all cells, with their memory and CPU load.")
final class HostsCommand implements Runnable {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Override
    public void run() {
        Received<Hosts> hosts = Received.get(qf, "/v1/hosts", Hosts.class);
        List<String> lines = new ArrayList<>();
        for (Hosts.CellHosts cell : hosts.value().cells()) {
            lines.add("cell " + cell.cell());
            lines.addAll(Text.indented(HostScreens.table(cell)));
        }
        hosts.print(qf, lines);
    }
}
