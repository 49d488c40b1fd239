package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostMemory;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The placement operation of one planning pass: which hosts can take a VM, and which one gets it. */
public final class Placer {
    public static final int TRIES_PER_HOST = 2;

    public final Occupancy cell;
    final HostOrder order;
    public final RecentEvents recent;
    private final Catalog catalog;
    private final CellFacts facts;
    private final long nowNs;
    private final Map<HostId, HostFindings> reports;
    private final Map<VmId, Traits> traits = new HashMap<>();
    private final Map<VmId, HostId> placed = new HashMap<>();
    private final Map<VmId, List<Demand>> unplaced = new HashMap<>();
    private final Map<VmId, Function<HostId, Optional<String>>> restrictions = new HashMap<>();
    private final List<HostId> available;

    /** What is the same for a start of the VM on any host. */
    private record Traits(
            Subject vm, List<PlacementRule> rules, Optional<String> tie, boolean isContested, List<Port> fixedPorts) {
        VmPolicy policy() {
            return vm.policy();
        }
    }

    public Placer(
            RecoverySettings settings,
            Catalog catalog,
            CellFacts facts,
            Map<HostId, HostFindings> reports,
            RecentEvents recent,
            long nowNs) {
        this.nowNs = nowNs;
        this.catalog = catalog;
        this.facts = facts;
        this.reports = reports;
        this.recent = recent;
        cell = new Occupancy(settings, catalog, facts, reports, recent);
        order = new HostOrder(catalog, cell, recent.failed());
        available = facts.hosts().keySet().stream()
                .filter(host -> unavailable(host).isEmpty())
                .toList();
    }

    /**
     * Chooses and reserves a host for each VM. One is left out only if it does not fit beside those before it, however
     * these are arranged. {@link #objections} then says why.
     *
     * @param demands the most important first
     */
    public Map<VmId, HostId> place(List<Demand> demands) {
        Map<VmId, HostId> destinations = choose(demands);
        for (Demand demand : demands) {
            Optional.ofNullable(destinations.get(demand.vm()))
                    .ifPresent(host -> cell.reserve(demand.entry(), demand.move(), host));
        }
        placed.putAll(destinations);
        return destinations;
    }

    /** The same without the reservations, for VMs that run well where they are and must not take another's room. */
    public Map<VmId, HostId> choose(List<Demand> demands) {
        if (demands.isEmpty()) {
            return Map.of();
        }
        Batch batch = new Batch(this, demands);
        unplaced.putAll(batch.unplaced());
        return batch.destinations();
    }

    public Map<VmId, HostId> placed() {
        return placed;
    }

    /** Keeps the VM off each host for which the function completes "the host ...". */
    public void restrict(VmId vm, Function<HostId, Optional<String>> objection) {
        restrictions.put(vm, objection);
    }

    /** The hosts that take VMs. */
    public List<HostId> available() {
        return available;
    }

    /** The other VMs of their keep-together group that run or are on their way. */
    List<Subject> partners(List<Demand> group) {
        List<Subject> all = cell.group(traits(group.get(0).entry()).vm());
        return all.size() == group.size()
                ? List.of()
                : all.stream()
                        .filter(vm -> cell.hostOf(vm.vm()).isPresent()
                                && group.stream()
                                        .noneMatch(demand -> demand.vm().equals(vm.vm())))
                        .toList();
    }

    /** The hosts of those partners that could take these VMs too. */
    List<HostId> hostsToJoin(List<Demand> group) {
        Set<VmId> partners = partners(group).stream().map(Subject::vm).collect(Collectors.toSet());
        return partners.isEmpty()
                ? List.of()
                : cell.hostsOf(partners).stream()
                        .filter(host -> groupObjection(group, host).isEmpty() && !keepsFailing(group, host))
                        .toList();
    }

    /** Whether the host keeps refusing or killing one of the VMs. */
    boolean keepsFailing(List<Demand> group, HostId host) {
        return group.stream()
                .anyMatch(demand -> demand.refusalsBy(host) >= TRIES_PER_HOST
                        || order.keepsCrashing(traits(demand.entry()).vm(), host));
    }

    /** Whether the VMs of its keep-together group that have this host, or none, could join the rest elsewhere. */
    public boolean splitsGroup(VmEntry entry, HostId host) {
        List<Demand> down = cell.group(traits(entry).vm()).stream()
                .map(Subject::entry)
                .filter(other -> other.vm().equals(entry.vm())
                        || (facts.isDown(other)
                                && cell.hostOf(other.vm()).orElse(host).equals(host)))
                .map(Demand::start)
                .toList();
        List<HostId> hosts = hostsToJoin(down);
        return !hosts.isEmpty() && !hosts.contains(host);
    }

    /** Every host's objection to the VM, but for the host that it has to leave. */
    public String objections(VmEntry entry, Kind move) {
        HostId own = entry.at().host();
        CellFacts.Health health = facts.host(own).health();
        boolean leaves =
                move == Kind.MIGRATION || health == CellFacts.Health.GONE || health == CellFacts.Health.SUSPECTED;
        Optional<String> tie = tie(entry, move);
        List<HostId> allowed = traits(entry).policy().hostsOrDefault();
        boolean allowsAll = allowed.isEmpty()
                || facts.hosts().keySet().stream()
                        .allMatch(host ->
                                allowed.contains(host) || facts.removed().contains(host));
        Objections found = new Objections();
        facts.hosts().keySet().stream()
                .filter(host -> !(leaves && host.equals(own)) && (tie.isEmpty() || host.equals(entry.home())))
                .filter(host -> tie.isPresent()
                        || (allowed.isEmpty() ? !facts.removed().contains(host) : allowed.contains(host)))
                .sorted(Comparator.comparing(host -> unavailable(host).isPresent()))
                .forEach(host -> givenUp(entry, move, host)
                        .ifPresentOrElse(
                                found::add,
                                () -> objection(entry, move, host)
                                        .or(() -> groupObjection(entry, host))
                                        .ifPresent(why -> found.add(host, why))));
        return found.text(tie.map(why -> "it can run only on " + entry.home() + ": " + why)
                .or(() ->
                        allowsAll ? Optional.empty() : Optional.of("its policy allows only " + Phrases.some(allowed))));
    }

    public Optional<String> objection(VmEntry entry, Kind move, HostId host) {
        return objection(entry, move, host, host.equals(entry.at().host()));
    }

    /** @param isOwn the host has had the VM before */
    public Optional<String> objection(VmEntry entry, Kind move, HostId host, boolean isOwn) {
        return unavailable(host)
                .or(() -> unsuited(entry, move, host, Set.of()))
                .or(() -> cell.memory(host).shortage(cell.need(entry, move), isOwn));
    }

    /** Completes "the host ..." if the VM has found no host together with the rest of its keep-together group. */
    public Optional<String> groupObjection(VmEntry entry, HostId host) {
        return Optional.ofNullable(unplaced.get(entry.vm()))
                .filter(group -> group.size() > 1)
                .flatMap(group -> groupObjection(group, host));
    }

    private Optional<String> groupObjection(List<Demand> group, HostId host) {
        String named = KeepTogether.named(traits(group.get(0).entry()).vm());
        return unavailable(host)
                .or(() -> group.stream()
                        .flatMap(demand -> unsuited(demand.entry(), demand.move(), host, Set.of())
                                .map(why -> "cannot take "
                                        + demand.entry().profile().name() + " of " + named + " (" + why + ")")
                                .stream())
                        .findFirst())
                .or(() -> cell.memory(host)
                        .shortage(need(group), isOwn(group, host))
                        .map(why -> why + " for " + named));
    }

    /**
     * The objections of an available host, but for its memory.
     *
     * @param starting VMs that count as running although they have no reservation yet
     */
    Optional<String> unsuited(VmEntry entry, Kind move, HostId host, Set<VmId> starting) {
        return forbidden(entry, move, host)
                .or(() -> unequipped(entry, move, host, starting))
                .or(() -> move == Kind.MIGRATION
                        ? vitals(host).newFault(entry, vitals(entry.at().host()))
                        : Optional.empty());
    }

    HostMemory.Need need(List<Demand> group) {
        return group.stream()
                .map(demand -> cell.need(demand.entry(), demand.move()))
                .reduce(HostMemory.Need::plus)
                .orElseThrow();
    }

    static boolean isOwn(List<Demand> group, HostId host) {
        for (Demand demand : group) {
            if (!demand.isOwn().test(host)) {
                return false;
            }
        }
        return true;
    }

    /** Whether another VM has one of its disks. */
    boolean isContested(Demand demand) {
        return traits(demand.entry()).isContested();
    }

    public HostVitals vitals(HostId host) {
        HostFindings report = reports.get(host);
        return report == null ? new HostVitals(null) : report.vitals;
    }

    public boolean isSlowFor(VmEntry entry, HostId host) {
        return report(host).isSlowFor(entry);
    }

    /** How many hosts could take the VM if they had the memory. */
    public int spareHosts(VmEntry entry) {
        return (int) available.stream()
                .filter(host -> unsuited(entry, Kind.START, host, Set.of()).isEmpty())
                .count();
    }

    /** What the host can give to VMs of other hosts, in pages of this size. */
    public long freeMiB(HostId host, long pageKiB) {
        return unavailable(host).isPresent() ? 0 : cell.memory(host).freeMiB(pageKiB);
    }

    /** What the VM takes on its own host, in MiB by page size. */
    public Map<Long, Long> usedMiB(VmEntry entry) {
        return cell.memory(entry.at().host()).bySize(cell.need(entry, Kind.START));
    }

    public Optional<String> unavailable(HostId host) {
        if (facts.removed().contains(host)) {
            return Optional.of("has left the cell");
        }
        CellFacts.Health health = facts.host(host).health();
        if (health != CellFacts.Health.FIT) {
            return Optional.of(
                    switch (health) {
                        case GONE -> "is down"; // it may have been shut down, or reset on an operator's order
                        case SUSPECTED -> "has failed";
                        default -> "is not ready for VMs";
                    });
        }
        if (facts.host(host).lacksStorage()) {
            return Optional.of("has lost the storage majority");
        }
        if (facts.host(host).disks().isResetPending()) {
            return Optional.of("is about to reset itself");
        }
        if (catalog.isDrained(host)) {
            return Optional.of("is drained");
        }
        if (!reports.containsKey(host)) {
            return Optional.of("sends no recovery report (its agent is silent or too old)");
        }
        return Optional.of(report(host).capacity.trouble())
                .filter(trouble -> !trouble.isEmpty())
                .filter(trouble ->
                        !(trouble.equals(Capacity.NO_ANSWER) && recent.busy().contains(host)));
    }

    /** Whether the running VM could start on its own host again after a stop, which frees what it needs there. */
    public boolean allowsOwnHost(VmEntry entry) {
        HostId own = entry.at().host();
        return available.contains(own) && forbidden(entry, Kind.START, own).isEmpty();
    }

    /** Whether its agent or its libvirt does not answer in time, while nothing says that the host has failed. */
    public boolean isSlow(HostId host) {
        HostFindings report = reports.get(host);
        return switch (facts.host(host).health()) {
            case FIT ->
                report == null
                        || report.isOld(nowNs)
                        || report.capacity.trouble().equals(Capacity.NO_ANSWER);
            case UNFIT -> !facts.host(host).answers() && !facts.removed().contains(host);
            case SUSPECTED, GONE -> false;
        };
    }

    /** Whether the host is slow, and has not been for so long that it counts as hanging. */
    public boolean isLate(HostId host) {
        return isSlow(host) && !recent.hanging().contains(host);
    }

    /** A host that may take the VM as soon as it answers again. */
    public Optional<HostId> awaited(VmEntry entry) {
        return facts.hosts().keySet().stream()
                .filter(host -> isLate(host) && !available.contains(host) && !catalog.isDrained(host))
                .filter(host -> forbidden(entry, Kind.START, host).isEmpty())
                .findFirst();
    }

    private Optional<String> forbidden(VmEntry entry, Kind move, HostId host) {
        Traits known = traits(entry);
        for (PlacementRule rule : known.rules()) {
            Optional<String> objection = rule.objection(known.vm(), host, cell);
            if (objection.isPresent()) {
                return objection;
            }
        }
        if (tie(entry, move).isPresent() && !host.equals(entry.home())) {
            return Optional.of("is not its own host");
        }
        return givenUp(entry, move, host)
                .map(VmFailure::reason)
                .or(() -> Optional.ofNullable(restrictions.get(entry.vm())).flatMap(more -> more.apply(host)));
    }

    /** A migration leaves no definition behind, and libvirt judges the disks of an entry without a machine. */
    private Optional<String> tie(VmEntry entry, Kind move) {
        return move == Kind.START
                ? traits(entry).tie()
                : Optional.ofNullable(entry.machine())
                        .filter(machine ->
                                traits(entry).policy().hostsOrDefault().isEmpty())
                        .flatMap(Machine::tie);
    }

    private static Optional<VmFailure> givenUp(VmEntry entry, Kind move, HostId host) {
        if (entry.failures().isEmpty()) {
            return Optional.empty();
        }
        return entry.failures().stream()
                .filter(failure ->
                        failure.host().equals(host) && failure.kind() == move && failure.count() >= TRIES_PER_HOST)
                .findFirst();
    }

    private Optional<String> unequipped(VmEntry entry, Kind move, HostId host, Set<VmId> starting) {
        if (facts.host(host).disks().lost().contains(entry.vm())) {
            return Optional.of("cannot use one of its disks");
        }
        Optional<String> conflict = move == Kind.START && traits(entry).isContested()
                ? diskConflict(entry, host, starting)
                : Optional.empty();
        return conflict.map(why -> "must not start it: " + why)
                .or(() -> report(host).lackOfChange(entry, catalog))
                .or(() -> report(host)
                        .objection(
                                entry,
                                move,
                                traits(entry).policy().hostsOrDefault().contains(host)))
                .or(() -> cell.occupants(host).objection(entry, traits(entry).fixedPorts()))
                .or(() -> report(host).obstacle(entry));
    }

    /** A reason that holds without the VMs placed in this pass says more than one that these cause. */
    private Optional<String> diskConflict(VmEntry entry, HostId host, Set<VmId> starting) {
        Predicate<VmEntry> isActive = other ->
                starting.contains(other.vm()) || cell.hostOf(other.vm()).isPresent();
        return catalog.diskUsers()
                .conflict(entry, host, isActive.and(other -> !placed.containsKey(other.vm())))
                .or(() -> catalog.diskUsers().conflict(entry, host, isActive));
    }

    private Traits traits(VmEntry entry) {
        return traits.computeIfAbsent(entry.vm(), vm -> {
            VmPolicy policy = catalog.policy(entry);
            return new Traits(
                    new Subject(entry, policy),
                    PlacementRules.ALL.stream()
                            .filter(rule -> rule.appliesTo(policy))
                            .toList(),
                    entry.tie(policy),
                    catalog.diskUsers().isContested(entry),
                    Port.fixed(entry));
        });
    }

    public HostFindings report(HostId host) {
        return Objects.requireNonNull(reports.get(host));
    }
}
