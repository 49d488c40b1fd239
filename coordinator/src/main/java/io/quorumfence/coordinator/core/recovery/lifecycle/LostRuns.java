package io.quorumfence.coordinator.core.recovery.lifecycle;

import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Forgets the restart of an unchanged VM that only this coordinator has heard of before its host failed. The living
 * agents then start the VM from their older entry, as they would for a coordinator that has just started.
 */
public final class LostRuns {
    /** What an agent last reported of each VM, unless it was itself the host of the newest run. */
    private final Map<VmId, VmEntry> entries = new HashMap<>();

    private final Map<VmId, Catalog.Change> changes = new HashMap<>();

    /** Call it after the catalog has merged the report. */
    public void reported(HostId host, Catalog.Changes report, Catalog catalog) {
        Predicate<VmId> isOfAnother = vm ->
                catalog.latestChange(vm).filter(last -> !last.by().equals(host)).isPresent();
        report.vms().stream()
                .filter(entry -> isOfAnother.test(entry.vm()))
                .forEach(entry -> entries.put(entry.vm(), entry));
        Stream.ofNullable(report.sync())
                .flatMap(sync -> sync.announced().stream())
                .filter(change -> isOfAnother.test(change.vm()))
                .forEach(change -> changes.put(change.vm(), change));
    }

    public void retain(Set<VmId> living) {
        entries.keySet().retainAll(living);
        changes.keySet().retainAll(living);
    }

    public void forget(Catalog catalog, CellFacts facts, Holds holds) {
        for (VmEntry newest : catalog.wanted()) {
            VmId vm = newest.vm();
            if (facts.mayBeDown(newest)
                    && catalog.latestChange(vm).filter(Catalog.Change::reruns).isPresent()) {
                VmEntry older = entries.get(vm);
                Catalog.Change change = changes.get(vm);
                if (older != null
                        && change != null
                        && older.run() < newest.run()
                        && holds.unshared(newest).isPresent()) {
                    catalog.revert(older, change);
                }
            }
        }
    }
}
