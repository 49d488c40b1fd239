package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.VmListing;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The base of the commands below {@code qf}. It gives them the global options, and its nested classes add the arguments
 * that name a cell, a host or a VM.
 */
abstract class Subcommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @SuppressWarnings("NullAway.Init")
    Qf qf;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        qf = (Qf) spec.root().userObject();
        return run();
    }

    /** Returns the exit code. */
    abstract int run() throws IOException, InterruptedException;

    /** A command about one cell, or about all cells of the coordinator. */
    abstract static class InCell extends Subcommand {
        @Option(names = "--cell", paramLabel = "CELL", description = "only this cell, if there are several")
        @Nullable
        String cell;

        String inCell(String path) {
            return path + Text.inCell(cell);
        }

        /** The named cell with its hosts, or all cells. */
        List<Hosts.CellHosts> cells() {
            List<Hosts.CellHosts> all = qf.read("/v1/hosts", Hosts.class).cells();
            return some(
                    all.stream()
                            .filter(one -> cell == null || cell.equals(one.cell()))
                            .toList(),
                    cell);
        }

        /** The conditions of all VMs. */
        List<VmListing.CellVms> conditions(boolean withStopped) {
            return qf.read(withStopped ? KnownVms.PATH : "/v1/vms", VmListing.class)
                    .cells();
        }

        /** Refuses a name that selected no cell. */
        static <C> List<C> some(List<C> cells, @Nullable String named) {
            if (cells.isEmpty()) {
                throw new CliFault(Exit.USAGE, "this coordinator has no cell '" + named + "'");
            }
            return cells;
        }

        /** Prints an answer that has a part for each cell. Returns the exit code: 0 when all cells are well. */
        <C> int show(Received<?> page, List<C> cells, Predicate<C> well, Function<C, List<String>> form) {
            page.print(
                    qf,
                    some(cells, cell).stream().map(form).flatMap(List::stream).toList());
            return cells.stream().allMatch(well) ? Exit.OK : Exit.DEGRADED;
        }
    }

    abstract static class OnHost extends InCell {
        @Parameters(paramLabel = "HOST")
        String host;

        /** The host's path in the API, with what lies below it. */
        String path(String below) {
            return inCell("/v1/hosts/" + Text.encoded(host) + below);
        }
    }

    abstract static class OnVm extends InCell {
        @Parameters(index = "0", paramLabel = "VM", description = "UUID or libvirt name")
        String vm = "";

        String path(String below) {
            return inCell("/v1/vms/" + Text.encoded(vm) + below);
        }
    }
}
