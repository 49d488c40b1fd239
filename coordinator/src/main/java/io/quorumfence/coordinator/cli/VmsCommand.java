package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.ClassList;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf vms}. */
@Command(name = "vms", description = "Lists all VMs with their hosts and states.")
final class VmsCommand extends Subcommand.InCell {
    @Option(
            names = "--stopped",
            negatable = true,
            description = "also the VMs that are shut off; default: in the table, but not in JSON")
    private @Nullable Boolean stopped;

    @Override
    int run() {
        boolean withStopped = Objects.requireNonNullElse(stopped, !qf.wantsJson());
        Received<ClassList> classes = qf.get(inCell("/v1/vms/classes"), ClassList.class);
        List<Hosts.CellHosts> cells = cells();
        VmInventory vms = VmInventory.of(cells, classes.value(), conditions(withStopped));
        Set<String> fenced = cells.stream()
                .flatMap(one -> one.hosts().stream())
                .filter(host -> host.condition().state() == HostState.FENCED)
                .map(Host::host)
                .collect(Collectors.toSet());
        Text.print(qf, ApiJson.object(vms), vms.lines(fenced));
        return Exit.OK;
    }
}
