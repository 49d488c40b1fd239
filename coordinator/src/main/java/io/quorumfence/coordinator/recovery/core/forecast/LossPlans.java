package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.cell.core.Inputs;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Plans the loss of each host after a change, a few hosts in each step, to name the VMs that would not come back. */
public final class LossPlans {
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(2);
    /** While VMs start, each plan is soon outdated, and the starts need the processors. */
    private static final long STARTING_PERIOD_NS = TimeUnit.SECONDS.toNanos(15);

    private static final int HOSTS_PER_STEP = 4;
    /** Each plan reads the whole catalog, on an event loop. */
    private static final int ENTRIES_PER_STEP = 4_000;
    /** A failover makes many steps, which must stay short. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A VM is listed from the beginning of its start, and published at the end. */
    private static final long UNPUBLISHED_NS = TimeUnit.SECONDS.toNanos(15);

    private static final String OLDER =
            "an older agent described it, so its files are compared by name and its firmware state is not copied";

    /**
     * A risk counts once two plans in a row have found it. Right after a failover, a plan may catch a change on its way
     * to the other hosts, and in a large cell the next plan of that host would be long in coming.
     *
     * @param risks those that count
     * @param found those that this plan found
     * @param survives how many hosts may fail before one of this host's VMs has none left
     */
    private record Plan(Inputs.Stamp stamp, Map<VmId, String> risks, Set<VmId> found, int survives) {
        boolean isConfirmed() {
            return risks.size() == found.size();
        }
    }

    private final Inputs inputs;
    private final Map<HostId, Plan> plans = new TreeMap<>();
    private final Map<VmId, Long> unpublishedSinceNs = new HashMap<>();
    private int memorySurvives = Integer.MAX_VALUE;
    private Inputs.Stamp memoryStamp = Inputs.Stamp.NONE;
    private long nextPlansNs = Long.MIN_VALUE;
    private boolean hasUnpublished;
    private boolean isBlurred;
    private List<HostId> living = List.of();

    public LossPlans(Inputs inputs) {
        this.inputs = inputs;
    }

    /** Where the VMs of a host would go, in start order. The pass assumes that the host is lost. */
    public static List<VmStatus> plan(Pass pass, HostId lost) {
        List<VmEntry> down = pass.inOrder(pass.facts::isDown);
        down.forEach(entry -> pass.placer.restrict(entry.vm(), host -> pass.placer.report(host).failingJob));
        Map<VmId, HostId> destinations = pass.placer.place(down.stream()
                .filter(entry -> pass.exclusion(entry).isEmpty())
                .map(Demand::start)
                .toList());
        for (VmEntry entry : down) {
            pass.show(Optional.ofNullable(destinations.get(entry.vm()))
                    .map(VmStatus.of(entry, Phase.STARTING, "", String.join("; ", remarks(entry)))::to)
                    .or(() -> pass.exclusion(entry))
                    .orElseGet(() -> pass.unplaced(entry)));
        }
        pass.showUnknown(lost);
        return pass.statuses().stream().filter(vm -> vm.host().equals(lost)).toList();
    }

    public void step(Pass now, Function<CellFacts, Pass> passes) {
        living = now.facts.hosts().keySet().stream()
                .filter(host -> now.facts.host(host).health() != CellFacts.Health.GONE)
                .toList();
        plans.keySet().retainAll(living);
        // A host that its starts slow down would seem lost too, and all VMs at risk.
        isBlurred = !now.placer.recent.busy().isEmpty() && living.stream().anyMatch(now.placer::isLate);
        if (now.nowNs >= nextPlansNs && !isBlurred) {
            nextPlansNs = now.nowNs + PAUSE_NS;
            boolean isStarting = now.statuses().stream().anyMatch(vm -> vm.phase() == Phase.STARTING);
            long oldNs = now.nowNs - (isStarting ? STARTING_PERIOD_NS : PERIOD_NS);
            int affordable = ENTRIES_PER_STEP / Math.max(1, now.catalog.wanted().size());
            living.stream()
                    .filter(host -> !isSettled(host) && plannedNs(host) <= oldNs)
                    .sorted(Comparator.comparing(this::isConfirmed).thenComparingLong(this::plannedNs))
                    .limit(Math.max(1, Math.min(HOSTS_PER_STEP, affordable)))
                    .toList()
                    .forEach(host -> plans.put(host, replan(passes.apply(now.facts.without(host)), host, now.facts)));
        }
        if (!inputs.isCurrent(memoryStamp) && memoryStamp.atNs() <= now.nowNs - PERIOD_NS) {
            memoryStamp = inputs.stamp();
            memorySurvives = MemoryReserve.survives(now);
        }
        showUnpublished(now);
    }

    /** Whether a step would change nothing. */
    public boolean areSettled() {
        return living.stream().allMatch(this::isSettled)
                && inputs.isCurrent(memoryStamp)
                && unpublishedSinceNs.isEmpty();
    }

    private boolean isSettled(HostId host) {
        Plan plan = plans.get(host);
        return plan != null && plan.isConfirmed() && inputs.isCurrent(plan.stamp);
    }

    /** False while a host has no plan, or a slow host keeps the plans from being renewed. */
    public boolean coverAllHosts() {
        return !isBlurred && plans.keySet().containsAll(living);
    }

    /** How many more hosts may fail with all VMs coming back, but for those whose risk is accepted. */
    public int survives() {
        int byHosts = plans.values().stream().mapToInt(Plan::survives).min().orElse(Integer.MAX_VALUE);
        // The plans are exact for one failure, and the memory is an estimate for more.
        return hasUnpublished ? 0 : Math.min(byHosts, Math.max(1, memorySurvives));
    }

    /** The status of a VM that runs. */
    public VmStatus running(Pass pass, VmEntry entry) {
        List<String> risks = warnings(entry);
        risks.addAll(pass.catalog.dependencies().problems(entry.vm()));
        entry.tie(pass.catalog.policy(entry))
                .map(why -> "it restarts only on its own host: " + why)
                .or(() -> Optional.ofNullable(plans.get(entry.at().host())).map(plan -> plan.risks.get(entry.vm())))
                .ifPresent(risks::add);
        if (entry.profile().cameBackPaused() && (risks.size() == 1 || !pass.counts(entry))) {
            return VmStatus.of(
                    entry, Phase.RUNNING, RecoveryRefusal.RESTARTED_PAUSED.code(), VmProfile.CAME_BACK_PAUSED);
        }
        if (risks.isEmpty() || pass.isLeftAlone(entry)) {
            boolean isOlder = entry.machine() == null && !pass.isLeftAlone(entry);
            return VmStatus.of(entry, Phase.RUNNING, isOlder ? VmStatus.OLDER_AGENT : "", isOlder ? OLDER : "");
        }
        String code = pass.catalog.policy(entry).acceptRiskOrDefault() ? VmStatus.RISK_ACCEPTED : VmStatus.AT_RISK;
        // A plan's reason has a part for each host, which is too much to copy for all VMs in every step.
        return VmStatus.of(entry, Phase.RUNNING, code, risks.size() == 1 ? risks.get(0) : String.join("; ", risks));
    }

    private Plan replan(Pass pass, HostId lost, CellFacts now) {
        Set<VmId> before = Optional.ofNullable(plans.get(lost)).map(Plan::found).orElse(Set.of());
        Set<VmId> found = new HashSet<>();
        Map<VmId, String> risks = new HashMap<>();
        int survives = Integer.MAX_VALUE;
        for (VmStatus vm : plan(pass, lost)) {
            VmEntry entry = pass.catalog.vm(vm.vm()).orElse(null);
            // What keeps a VM down now, such as its failed starts, says nothing about its next run.
            if (entry == null
                    || entry.state() != VmEntry.State.RUNNING
                    || now.isDown(entry)
                    || vm.phase() == Phase.LEFT_ALONE) {
                continue;
            }
            if (vm.destination() == null) {
                found.add(vm.vm());
                if (!before.contains(vm.vm())) {
                    continue;
                }
                risks.put(vm.vm(), "it would stay down if " + lost + " failed: " + vm.detail());
            }
            if (pass.counts(entry)) {
                survives =
                        Math.min(survives, vm.destination() == null ? 0 : Math.max(1, pass.placer.spareHosts(entry)));
            }
        }
        return new Plan(inputs.stamp(), risks, found, survives);
    }

    private boolean isConfirmed(HostId host) {
        Plan plan = plans.get(host);
        return plan == null || plan.isConfirmed();
    }

    private void showUnpublished(Pass pass) {
        Map<VmId, HostId> unpublished = new TreeMap<>();
        living.stream()
                .filter(host -> pass.facts.host(host).answers())
                .forEach(host -> pass.facts.host(host).vms().stream()
                        .filter(vm -> !pass.facts.ignored().contains(vm)
                                && pass.catalog
                                        .vm(vm)
                                        .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                                        .isEmpty())
                        .forEach(vm -> unpublished.put(vm, host)));
        unpublishedSinceNs.keySet().retainAll(unpublished.keySet());
        hasUnpublished = false;
        unpublished.forEach((vm, host) -> {
            if (pass.nowNs - unpublishedSinceNs.computeIfAbsent(vm, id -> pass.nowNs) > UNPUBLISHED_NS) {
                boolean isAccepted = pass.catalog
                        .operatorPolicy(vm)
                        .filter(set -> set.policy().acceptRiskOrDefault()
                                || !set.policy().restartOrDefault())
                        .isPresent();
                hasUnpublished |= !isAccepted;
                pass.show(pass.status(vm)
                        .orElseGet(() -> pass.unknown(
                                vm, host, Phase.RUNNING, isAccepted ? VmStatus.RISK_ACCEPTED : VmStatus.AT_RISK)));
            }
        });
    }

    private long plannedNs(HostId host) {
        Plan plan = plans.get(host);
        return plan == null ? Long.MIN_VALUE : plan.stamp.atNs();
    }

    private static List<String> warnings(VmEntry entry) {
        List<String> warnings = new ArrayList<>(entry.profile().warnings());
        if (entry.profile().cameBackPaused()) {
            warnings.add(VmProfile.CAME_BACK_PAUSED);
        }
        return warnings;
    }

    private static List<String> remarks(VmEntry entry) {
        List<String> remarks = warnings(entry);
        if (entry.machine() == null) {
            remarks.add(OLDER);
        }
        return remarks;
    }
}
