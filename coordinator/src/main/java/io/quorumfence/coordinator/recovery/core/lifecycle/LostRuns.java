package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Forgets the restart of an unchanged VM that only this coordinator has heard of before its host failed. The living
 * agents then start the VM from their older entry, as they would for a coordinator that has just started.
 * The same goes for an operator's start of a stopped VM, whose request then starts it on another host.
 */
public final class LostRuns {
    /** What an agent last reported of each VM, unless it was itself the host of the newest run. */
    private final Map<VmId, VmEntry> entries = new HashMap<>();

    private final Map<VmId, Catalog.Change> changes = new HashMap<>();

    /** Each VM as it last was while stopped, until a host lists it or a second agent knows of its start. */
    private final Map<VmId, VmRows> stopped = new HashMap<>();

    /** The revisions of the copies for which each agent knows of an open request. */
    private final Map<HostId, List<Long>> requested = new HashMap<>();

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
        report.storedVms().stream()
                .filter(row -> catalog.isStopped(row.vm()))
                .forEach(row -> stopped.put(row.vm(), catalog.rows(row.vm())));
        requested.put(
                host,
                Stream.ofNullable(report.inventory())
                        .flatMap(inventory -> inventory.answers().stream())
                        .flatMap(answer -> answer.revisions().stream())
                        .toList());
    }

    public void retain(Set<VmId> living) {
        entries.keySet().retainAll(living);
        changes.keySet().retainAll(living);
        stopped.keySet().retainAll(living);
    }

    public void forget(Catalog catalog, CellFacts facts, Holds holds) {
        for (VmEntry newest : catalog.wanted()) {
            VmId vm = newest.vm();
            VmRows before = stopped.get(vm);
            if (before != null && (facts.isListed(vm) || isKnownToAnother(newest))) {
                // Its request may have succeeded, and then nothing would start it again.
                stopped.remove(vm);
            } else if (before != null && facts.mayBeDown(newest) && isRequestedStart(before, newest)) {
                catalog.revert(before);
            } else if (facts.mayBeDown(newest)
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

    private boolean isKnownToAnother(VmEntry run) {
        Catalog.Change known = changes.get(run.vm());
        return known != null && known.run() >= run.run();
    }

    /** Whether the run is still the very copy that an open request covers on another host. */
    private boolean isRequestedStart(VmRows before, VmEntry run) {
        HostId host = run.at().host();
        return run.state() == VmEntry.State.RUNNING
                && run.edit() == 0
                && before.stored().copies().stream()
                        .filter(copy -> copy.machine().on(host).equals(run.machine()))
                        .anyMatch(copy -> requested.entrySet().stream()
                                .anyMatch(on -> !on.getKey().equals(host)
                                        && on.getValue().contains(copy.revision())));
    }
}
