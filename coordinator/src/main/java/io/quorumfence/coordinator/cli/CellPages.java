package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Hosts;
import io.quorumfence.coordinator.view.VmListing;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Prints an answer that has a part for each cell. */
final class CellPages {
    private CellPages() {}

    /** The named cell with its hosts, or all cells. */
    static List<Hosts.CellHosts> cells(CoordinatorClient client, @Nullable String cell) {
        return some(
                Received.of(client.get("/v1/hosts"), Hosts.class).value().cells().stream()
                        .filter(one -> cell == null || cell.equals(one.cell()))
                        .toList(),
                cell);
    }

    /** The conditions of all VMs. */
    static List<VmListing.CellVms> conditions(CoordinatorClient client, boolean withStopped) {
        return Received.of(client.get(withStopped ? "/v1/vms?stopped=true" : "/v1/vms"), VmListing.class)
                .value()
                .cells();
    }

    /** Refuses a name that selected no cell. */
    static <C> List<C> some(List<C> cells, @Nullable String named) {
        if (cells.isEmpty()) {
            throw new CliFault(Exit.USAGE, "this coordinator has no cell '" + named + "'");
        }
        return cells;
    }

    /** Returns the exit code: 0 when all cells are well. */
    static <C> int show(Qf qf, Received<?> page, List<C> cells, Predicate<C> well, Function<C, List<String>> form) {
        page.print(qf, cells.stream().flatMap(cell -> form.apply(cell).stream()).toList());
        return cells.stream().allMatch(well) ? Exit.OK : Exit.DEGRADED;
    }
}
