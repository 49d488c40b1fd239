package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Hosts;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code qf hosts}. */
@Command(name = "hosts", description = "Lists the hosts of all cells, with their memory and CPU load.")
final class HostsCommand extends Subcommand {
    @Override
    int run() {
        Received<Hosts> hosts = qf.get("/v1/hosts", Hosts.class);
        List<String> lines = new ArrayList<>();
        for (Hosts.CellHosts cell : hosts.value().cells()) {
            lines.add("cell " + cell.cell());
            lines.addAll(Text.indented(HostScreens.table(cell)));
        }
        hosts.print(qf, lines);
        return Exit.OK;
    }
}
