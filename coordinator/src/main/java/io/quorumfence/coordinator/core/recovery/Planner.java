package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.Verdict;
import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Automatic recovery of one cell. Each step compares the agents' catalog with the state of the cell, so a new planner
 * continues where another stopped and several may run at once. One thread owns it.
 */
public final class Planner {
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CATALOG_WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private record Heard(Capacity capacity, long atNs) {}

    private final RecoverySettings settings;
    private final Catalog catalog = new Catalog();
    private final Restarts restarts;
    private final Drains drains = new Drains();
    private final RecoveryAlerts summary = new RecoveryAlerts();
    private final Map<HostId, Heard> reports = new TreeMap<>();
    private final Map<HostId, Long> unheardSinceNs = new HashMap<>();
    private List<VmOutlook> outlooks = List.of();
    private List<RecoveryCalls.Notice> alerts = List.of();
    private boolean isCurrent;

    /**
     * @param process makes the request ids of this planner unique
     * @param namesSiblings whether the cell's gate requires siblings in a request
     */
    public Planner(CellId cell, RecoverySettings settings, String process, boolean namesSiblings) {
        this.settings = settings;
        restarts = new Restarts(cell, process, namesSiblings);
    }

    public void reported(HostId host, RecoveryCalls.Report report, long nowNs) {
        catalog.merge(report.feed().changes());
        reports.put(host, new Heard(report.capacity(), nowNs));
        unheardSinceNs.remove(host);
    }

    /** The destination has taken the start order for this permit. */
    public void accepted(long permit, long nowNs) {
        restarts.accepted(permit, nowNs);
    }

    /**
     * Plans.
     *
     * @param known empty while no agent shows the record
     * @param verdicts the gate's current verdict on a request
     */
    public List<RecoveryCommand> step(
            Optional<CellFacts> known, Function<String, Optional<Verdict>> verdicts, long nowNs) {
        reports.values().removeIf(heard -> nowNs - heard.atNs() > REPORT_NS);
        isCurrent = known.isPresent() && hasCatalogs(known.get(), nowNs);
        if (!isCurrent) {
            return List.of();
        }
        CellFacts facts = known.orElseThrow();
        Pass pass = pass(facts, nowNs);
        drains.reserve(pass);
        if (settings.mode() == RecoverySettings.Mode.RESTART) {
            restarts.step(pass, verdicts);
            facts.having(CellFacts.Health.GONE).forEach(pass::showUnknown);
        }
        drains.step(pass);
        facts.hosts().keySet().stream().filter(catalog::isDrained).forEach(pass::showUnknown);
        catalog.wanted().forEach(entry -> pass.show(atRest(pass, entry)));
        outlooks = List.copyOf(pass.outlooks.values());
        alerts = summary.of(pass);
        return pass.commands;
    }

    /** Where the VMs of a host would go if it were lost now, in start order. Changes nothing. */
    public List<VmOutlook> planLoss(HostId lost, CellFacts facts, long nowNs) {
        Pass pass = pass(facts.without(lost), nowNs);
        for (VmEntry entry : pass.inOrder(pass.facts::isDown)) {
            pass.exclusion(entry).ifPresentOrElse(pass::show, () -> {
                Optional<HostId> destination = pass.placer.choose(entry, VmFailure.Kind.START, Map.of());
                destination.ifPresent(host -> pass.placer.reserve(entry, host));
                pass.show(destination
                        .map(VmOutlook.of(
                                entry,
                                Phase.STARTING,
                                "",
                                String.join("; ", entry.profile().warnings()))::to)
                        .orElseGet(() -> pass.unplaced(entry)));
            });
        }
        pass.showUnknown(lost);
        return pass.outlooks.values().stream()
                .filter(vm -> vm.host().equals(lost))
                .toList();
    }

    public RecoverySettings settings() {
        return settings;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Whether the latest step knew the record and the catalog. If not, the outlooks are from an earlier one. */
    public boolean isCurrent() {
        return isCurrent;
    }

    public List<VmOutlook> outlooks() {
        return outlooks;
    }

    /** The agents that have reported lately. */
    public List<HostId> reporting() {
        return List.copyOf(reports.keySet());
    }

    /** One agent raises the cell's alerts, so that each is delivered once. */
    public List<RecoveryCalls.Notice> alertsFor(HostId host) {
        return reporting().indexOf(host) == 0 ? alerts : List.of();
    }

    /** The first catalog to arrive may be that of a host that was off while an owner stopped a VM. */
    private boolean hasCatalogs(CellFacts facts, long nowNs) {
        List<HostId> unheard = facts.having(CellFacts.Health.FIT).stream()
                .filter(host -> !reports.containsKey(host))
                .toList();
        unheardSinceNs.keySet().retainAll(unheard);
        unheard.forEach(host -> unheardSinceNs.putIfAbsent(host, nowNs));
        return !reports.isEmpty()
                && unheardSinceNs.values().stream().allMatch(sinceNs -> nowNs - sinceNs > CATALOG_WAIT_NS);
    }

    private Pass pass(CellFacts facts, long nowNs) {
        Map<HostId, Capacity> capacities = new TreeMap<>();
        reports.forEach((host, heard) -> capacities.put(host, heard.capacity()));
        return new Pass(settings, catalog, facts, capacities, nowNs);
    }

    private VmOutlook atRest(Pass pass, VmEntry entry) {
        if (pass.facts.isDown(entry)) {
            return VmOutlook.of(entry, Phase.LEFT_ALONE, "mode-manual", "it is down, and recovery.mode is manual");
        }
        if (entry.state() != VmEntry.State.RUNNING
                || pass.facts.host(entry.at().host()).health() == CellFacts.Health.GONE) {
            return Restarts.outlook(
                    entry, Phase.WAITING, "vm-listed", "a host lists it, and has not reported it running");
        }
        List<String> risks = new ArrayList<>(entry.profile().warnings());
        entry.profile()
                .tie(catalog.policy(entry))
                .ifPresent(why -> risks.add("it restarts only on its own host: " + why));
        return risks.isEmpty() || pass.exclusion(entry).isPresent()
                ? VmOutlook.of(entry, Phase.RUNNING, "", "")
                : VmOutlook.of(entry, Phase.RUNNING, "at-risk", String.join("; ", risks));
    }
}
