package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.ClassList;
import io.quorumfence.coordinator.view.Host;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.Hosts;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code qf vms}. */
@Command(name = "vms", description = "Lists all VMs with their hosts and states.")
final class VmsCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private CellOption cell = new CellOption();

    @Option(
            names = "--stopped",
            negatable = true,
            description = "also the VMs that are shut off; default: in the table, but not in JSON")
    private @Nullable Boolean stopped;

    @Override
    public void run() {
        Qf qf = RecoveryScreens.root(spec);
        print(qf, cell.name, Objects.requireNonNullElse(stopped, !qf.wantsJson()));
    }

    private static void print(Qf qf, @Nullable String cell, boolean withStopped) {
        Received<ClassList> classes = Received.get(qf, "/v1/vms/classes" + Text.inCell(cell), ClassList.class);
        List<Hosts.CellHosts> cells = CellPages.cells(qf.client(), cell);
        VmInventory vms = VmInventory.of(cells, classes.value(), CellPages.conditions(qf.client(), withStopped));
        Set<String> fenced = cells.stream()
                .flatMap(one -> one.hosts().stream())
                .filter(host -> host.condition().state() == HostState.FENCED)
                .map(Host::host)
                .collect(Collectors.toSet());
        Text.print(qf, ApiJson.object(vms), vms.lines(fenced));
    }
}
