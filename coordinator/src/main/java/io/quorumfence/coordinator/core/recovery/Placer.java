package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Chooses destinations within one planning pass, and accounts for the VMs placed so far. */
final class Placer {
    static final int TRIES_PER_HOST = 2;

    /** A VM is better off on a degraded host than down. Such a host gets it after so many refusals by the others. */
    private static final int REFUSALS_PER_FAULT = 4;

    private static final Capacity SILENT = new Capacity("", 0, 0, List.of(), List.of());

    private final RecoverySettings settings;
    private final Catalog catalog;
    private final CellFacts facts;
    private final Map<HostId, HostFindings> reports;
    private final Map<HostId, Load> loads = new HashMap<>();
    /** The VMs that run, or are placed in this pass. */
    private final Set<VmId> active = new HashSet<>();

    private final Map<VmId, Traits> traits = new HashMap<>();

    /** What is the same for a start of the VM on any host. */
    private record Traits(VmPolicy policy, Optional<String> tie, boolean isContested, List<Port> fixedPorts) {}

    private static final class Load {
        private final Set<VmId> vms = new HashSet<>();
        private final Map<String, VmEntry> groups = new HashMap<>();
        private final Occupants occupants;
        private final HostMemory memory;

        Load(HostId host, HostMemory memory) {
            this.memory = memory;
            occupants = new Occupants(host);
        }
    }

    Placer(RecoverySettings settings, Catalog catalog, CellFacts facts, Map<HostId, HostFindings> reports) {
        this.settings = settings;
        this.catalog = catalog;
        this.facts = facts;
        this.reports = reports;
        facts.hosts()
                .forEach((id, host) -> host.vms()
                        .forEach(vm -> catalog.vm(vm).ifPresent(entry -> count(entry, id, HostMemory::runs))));
        // The catalog shows a start sooner than the host's status does.
        catalog.wanted().stream()
                .filter(entry -> entry.state() == VmEntry.State.RUNNING && !facts.isDown(entry))
                .forEach(entry -> {
                    count(entry, entry.at().host(), HostMemory::runs);
                    active.add(entry.vm());
                });
    }

    /** Reserves room for a VM that is on its way to the host. */
    void reserve(VmEntry entry, HostId host) {
        active.add(entry.vm());
        count(entry, host, HostMemory::expects);
    }

    /**
     * Prefers a host that is not degraded and has not refused, then one whose storage answers, then the one to retry,
     * then the VM's own, then one that has everything, then the emptiest.
     *
     * @param move START or MIGRATION
     * @param refusals how often each host has refused this coordinator
     */
    Optional<HostId> choose(VmEntry entry, Kind move, Map<HostId, Integer> refusals) {
        return choose(entry, move, refusals, host -> true);
    }

    /** The best destination of a migration from a host that could also keep the VM. */
    Optional<HostId> elsewhere(VmEntry entry) {
        return choose(
                entry, Kind.MIGRATION, Map.of(), host -> !host.equals(entry.at().host()));
    }

    /** A host on which a VM of a degraded host is known to be better off. */
    Optional<HostId> refuge(VmEntry entry) {
        HostVitals source = vitals(entry.at().host());
        return choose(entry, Kind.MIGRATION, Map.of(), host -> vitals(host).isBetterThan(source, entry));
    }

    private Optional<HostId> choose(VmEntry entry, Kind move, Map<HostId, Integer> refusals, Predicate<HostId> among) {
        return facts.hosts().keySet().stream()
                .filter(host -> among.test(host) && objection(entry, move, host).isEmpty())
                .min(Comparator.<HostId>comparingInt(host -> refusals.getOrDefault(host, 0)
                                + entry.failuresOn(host, Kind.REFUSED)
                                + REFUSALS_PER_FAULT
                                        * vitals(host).faults(entry).size())
                        .thenComparing(host -> isSlowFor(entry, host))
                        .thenComparing(
                                host -> entry.failuresOn(host, move) + entry.failuresOn(host, Kind.IMAGE_LOCK) == 0)
                        .thenComparing(host -> !host.equals(entry.home()))
                        .thenComparing(host -> report(host).isSecondBest(entry, move))
                        .thenComparingLong(host -> -load(host).memory.roomMiB(need(entry))));
    }

    /** Every host's objection to the VM, but for the host that it has to leave. */
    String objections(VmEntry entry, Kind move) {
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
                                found::add, () -> objection(entry, move, host).ifPresent(why -> found.add(host, why))));
        return found.text(tie.map(why -> "it can run only on " + entry.home() + ": " + why)
                .or(() ->
                        allowsAll ? Optional.empty() : Optional.of("its policy allows only " + Phrases.some(allowed))));
    }

    Optional<String> objection(VmEntry entry, Kind move, HostId host) {
        return objection(entry, move, host, host.equals(entry.at().host()));
    }

    /** @param isOwn the host has had the VM before */
    Optional<String> objection(VmEntry entry, Kind move, HostId host, boolean isOwn) {
        return unavailable(host)
                .or(() -> forbidden(entry, move, host))
                .or(() -> unequipped(entry, move, host))
                .or(() -> move == Kind.MIGRATION
                        ? vitals(host).newFault(entry, vitals(entry.at().host()))
                        : Optional.empty())
                .or(() -> crowded(entry, host, isOwn));
    }

    HostVitals vitals(HostId host) {
        HostFindings report = reports.get(host);
        return report == null ? new HostVitals(null) : report.vitals;
    }

    boolean isSlowFor(VmEntry entry, HostId host) {
        return report(host).isSlowFor(entry);
    }

    /** How many hosts could take the VM if they had the memory. */
    int spareHosts(VmEntry entry) {
        return (int) facts.hosts().keySet().stream()
                .filter(host -> unavailable(host)
                        .or(() -> forbidden(entry, Kind.START, host))
                        .or(() -> unequipped(entry, Kind.START, host))
                        .isEmpty())
                .count();
    }

    /** How many VMs run on the host or are placed there. */
    int vmsOn(HostId host) {
        return load(host).vms.size();
    }

    /** What the host can give to VMs of other hosts, in pages of this size. */
    long freeMiB(HostId host, long pageKiB) {
        return unavailable(host).isPresent() ? 0 : load(host).memory.freeMiB(pageKiB);
    }

    /** What the VM takes on its own host, in MiB by page size. */
    Map<Long, Long> usedMiB(VmEntry entry) {
        return load(entry.at().host()).memory.bySize(need(entry));
    }

    private Optional<String> unavailable(HostId host) {
        if (facts.removed().contains(host)) {
            return Optional.of("has left the cell");
        }
        CellFacts.Health health = facts.host(host).health();
        if (health != CellFacts.Health.FIT) {
            return Optional.of(health == CellFacts.Health.UNFIT ? "is not ready for VMs" : "has failed");
        }
        if (facts.host(host).lacksStorage()) {
            return Optional.of("has lost the storage majority");
        }
        if (catalog.isDrained(host)) {
            return Optional.of("is drained");
        }
        if (!reports.containsKey(host)) {
            return Optional.of("sends no recovery report (its agent is silent or too old)");
        }
        return Optional.of(capacity(host).trouble()).filter(trouble -> !trouble.isEmpty());
    }

    private Optional<String> forbidden(VmEntry entry, Kind move, HostId host) {
        VmPolicy policy = traits(entry).policy();
        List<HostId> allowed = policy.hostsOrDefault();
        if (!allowed.isEmpty() && !allowed.contains(host)) {
            return Optional.of("is not an allowed host");
        }
        if (tie(entry, move).isPresent() && !host.equals(entry.home())) {
            return Optional.of("is not its own host");
        }
        for (String group : policy.apartOrDefault()) {
            VmEntry other = load(host).groups.get(group);
            if (other != null && !other.vm().equals(entry.vm())) {
                return Optional.of("has " + other.profile().name() + " of keep-apart group " + group);
            }
        }
        return givenUp(entry, move, host).map(VmFailure::reason);
    }

    /** A migration leaves no definition behind, and libvirt judges the disks of an older agent's VM. */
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

    private Optional<String> unequipped(VmEntry entry, Kind move, HostId host) {
        if (facts.host(host).lostDisks().contains(entry.vm())) {
            return Optional.of("cannot use one of its disks");
        }
        Optional<String> conflict = move == Kind.START && traits(entry).isContested()
                ? catalog.diskUsers().conflict(entry, host, other -> active.contains(other.vm()))
                : Optional.empty();
        return conflict.map(why -> "must not start it: " + why)
                .or(() -> report(host)
                        .objection(
                                entry,
                                move,
                                traits(entry).policy().hostsOrDefault().contains(host)))
                .or(() -> load(host).occupants.objection(entry, traits(entry).fixedPorts()))
                .or(() -> report(host).obstacle(entry));
    }

    private Traits traits(VmEntry entry) {
        return traits.computeIfAbsent(entry.vm(), vm -> {
            VmPolicy policy = catalog.policy(entry);
            return new Traits(policy, entry.tie(policy), catalog.diskUsers().isContested(entry), Port.fixed(entry));
        });
    }

    private Optional<String> crowded(VmEntry entry, HostId host, boolean isOwn) {
        return load(host).memory.shortage(need(entry), isOwn);
    }

    private static HostMemory.Need need(VmEntry entry) {
        return new HostMemory.Need(entry.profile().memoryMiB(), HugePages.neededBy(entry));
    }

    private void count(VmEntry entry, HostId host, BiConsumer<HostMemory, HostMemory.Need> memory) {
        Load load = load(host);
        if (load.vms.add(entry.vm())) {
            load.occupants.add(entry);
            memory.accept(load.memory, need(entry));
            catalog.policy(entry).apartOrDefault().forEach(group -> load.groups.put(group, entry));
        }
    }

    private Capacity capacity(HostId host) {
        return report(host).capacity;
    }

    private HostFindings report(HostId host) {
        return Objects.requireNonNull(reports.get(host));
    }

    private Load load(HostId host) {
        return loads.computeIfAbsent(
                host, id -> new Load(id, new HostMemory(settings, reports.containsKey(id) ? capacity(id) : SILENT)));
    }
}
