package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule.Subject;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostMemory;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which VMs run on each host or are on their way to it, within one planning pass. */
public final class Occupancy {
    private static final Capacity SILENT = new Capacity("", 0, 0, List.of(), List.of(), RecoveryCalls.Survey.EMPTY);
    private static final List<SeparatingRule> SEPARATING = List.of(KeepApart.RULE, Spread.RULE);

    private record GroupOnHost(SeparatingRule rule, String group, HostId host) {}

    private record Load(Set<VmId> vms, Occupants occupants, HostMemory memory) {}

    private final RecoverySettings settings;
    private final Catalog catalog;
    private final CellFacts facts;
    private final Map<HostId, HostFindings> reports;
    private final Map<HostId, Load> loads = new HashMap<>();
    private final Map<GroupOnHost, List<Subject>> separated = new HashMap<>();
    private final Map<VmId, HostId> running = new HashMap<>();
    private final Map<VmId, HostId> reserved = new LinkedHashMap<>();
    private final Map<VmId, Optional<String>> contradictions = new HashMap<>();
    private final List<VmEntry> starting = new ArrayList<>();
    private @Nullable Map<VmId, List<Subject>> together;

    Occupancy(
            RecoverySettings settings,
            Catalog catalog,
            CellFacts facts,
            Map<HostId, HostFindings> reports,
            RecentEvents recent) {
        this.settings = settings;
        this.catalog = catalog;
        this.facts = facts;
        this.reports = reports;
        facts.hosts()
                .forEach((id, host) -> host.vms().forEach(vm -> catalog.vm(vm).ifPresent(entry -> runs(entry, id))));
        // The catalog shows a start sooner than the host's status does.
        for (VmEntry entry : catalog.wanted()) {
            if (entry.state() == VmEntry.State.RUNNING && !facts.isDown(entry)) {
                runs(entry, entry.at().host());
                running.put(entry.vm(), entry.at().host());
            }
        }
        if (overcommits()) {
            recent.growing()
                    .forEach((vm, host) -> catalog.vm(vm)
                            .filter(any -> load(host).vms.contains(vm))
                            .ifPresent(entry ->
                                    memory(host).grows(need(entry, VmFailure.Kind.START), usedMiB(entry, host))));
        }
    }

    public void reserve(VmEntry entry, VmFailure.Kind move, HostId host) {
        CellFacts.Health health = facts.host(host).health();
        // A migration to a host that has just failed takes a while to end, and leaves the VM where it is.
        if (!running.containsKey(entry.vm()) || health == CellFacts.Health.FIT || health == CellFacts.Health.UNFIT) {
            reserved.put(entry.vm(), host);
        }
        if (add(entry, host)) {
            memory(host).expects(need(entry, move));
        }
    }

    /** Assumes that a migration of the VM has ended. Moving it back undoes that. */
    public void move(VmEntry entry, HostId destination) {
        HostId source = Objects.requireNonNull(running.put(entry.vm(), destination));
        load(source).vms.remove(entry.vm());
        load(source).occupants.remove(entry);
        forEachGroup(
                subject(entry), source, vms -> vms.removeIf(other -> other.vm().equals(entry.vm())));
        add(entry, destination);
        HostMemory.Need need = need(entry, VmFailure.Kind.MIGRATION);
        long takenMiB = overcommits() ? usedMiB(entry, entry.at().host()) : need.nowMiB();
        memory(source).handOver(new HostMemory.Need(need.totalMiB(), takenMiB, need.hugeMiB()), memory(destination));
    }

    /** Where the VM is going, or else where it runs. */
    public Optional<HostId> hostOf(VmId vm) {
        return Optional.ofNullable(reserved.getOrDefault(vm, running.get(vm)));
    }

    /** Where these VMs stay, and then where they are going, in the order of the reservations. */
    List<HostId> hostsOf(Set<VmId> vms) {
        return Stream.concat(
                        vms.stream()
                                .filter(vm -> !reserved.containsKey(vm))
                                .flatMap(vm -> hostOf(vm).stream())
                                .sorted(),
                        reserved.entrySet().stream()
                                .filter(vm -> vms.contains(vm.getKey()))
                                .map(Map.Entry::getValue))
                .distinct()
                .toList();
    }

    /** The group's other VMs on the host. */
    List<Subject> others(Subject vm, SeparatingRule rule, String group, HostId host) {
        List<Subject> all = separated.get(new GroupOnHost(rule, group, host));
        return all == null
                ? List.of()
                : all.stream().filter(other -> !other.vm().equals(vm.vm())).toList();
    }

    /** The VM and those that it must share a host with. A group that contradicts another rule does not count. */
    public List<Subject> group(Subject vm) {
        List<Subject> declared = declaredGroup(vm);
        return declared.size() == 1 || groupContradiction(vm).isEmpty() ? declared : List.of(vm);
    }

    public Optional<String> groupContradiction(Subject vm) {
        List<Subject> declared = declaredGroup(vm);
        return contradictions.computeIfAbsent(declared.get(0).vm(), any -> PlacementRules.anyContradiction(declared));
    }

    private List<Subject> declaredGroup(Subject vm) {
        if (!KeepTogether.RULE.appliesTo(vm.policy())) {
            return List.of(vm);
        }
        if (together == null) {
            together = KeepTogether.groups(Stream.concat(catalog.wanted().stream(), starting.stream())
                    .map(this::subject)
                    .filter(one -> KeepTogether.RULE.appliesTo(one.policy()))
                    .toList());
        }
        return together.getOrDefault(vm.vm(), List.of(vm));
    }

    /** Makes a VM that an operator is starting a member of its groups, although the catalog has it as stopped. */
    public void include(VmEntry entry) {
        starting.add(entry);
        together = null;
        contradictions.clear();
    }

    public Subject subject(VmEntry entry) {
        return new Subject(entry, catalog.policy(entry));
    }

    public HostMemory.Need need(VmEntry entry, VmFailure.Kind move) {
        long totalMiB = entry.profile().memoryMiB();
        long nowMiB = overcommits() ? Balloon.sizeMiB(entry, move == VmFailure.Kind.START) : totalMiB;
        return new HostMemory.Need(totalMiB, nowMiB, HugePages.neededBy(entry));
    }

    public HostMemory memory(HostId host) {
        return load(host).memory;
    }

    Occupants occupants(HostId host) {
        return load(host).occupants;
    }

    public int vmsOn(HostId host) {
        return load(host).vms.size();
    }

    /** Empty from a silent agent. */
    public Optional<HostUsage> usage(HostId host) {
        return Optional.ofNullable(capacity(host).survey().usage());
    }

    /** Where the agent does not measure it, the VM is taken to use all that it may. */
    private long usedMiB(VmEntry entry, HostId host) {
        return usage(host)
                .map(usage -> usage.vms().stream()
                        .filter(vm -> vm.vm().equals(entry.vm()))
                        .mapToLong(HostUsage.Vm::residentMiB)
                        .sum())
                .orElseGet(() -> Balloon.sizeMiB(entry, false));
    }

    private boolean overcommits() {
        return settings.memoryCommitPercent() > 100;
    }

    private void runs(VmEntry entry, HostId host) {
        if (add(entry, host)) {
            memory(host).runs(new HostMemory.Need(entry.profile().memoryMiB(), 0, HugePages.neededBy(entry)));
        }
    }

    private boolean add(VmEntry entry, HostId host) {
        Load load = load(host);
        boolean isNew = load.vms.add(entry.vm());
        if (isNew) {
            load.occupants.add(entry);
            Subject vm = subject(entry);
            forEachGroup(vm, host, vms -> vms.add(vm));
        }
        return isNew;
    }

    private void forEachGroup(Subject vm, HostId host, Consumer<List<Subject>> action) {
        for (SeparatingRule rule : SEPARATING) {
            for (String group : rule.groups(vm.policy())) {
                action.accept(separated.computeIfAbsent(new GroupOnHost(rule, group, host), any -> new ArrayList<>()));
            }
        }
    }

    private Capacity capacity(HostId host) {
        HostFindings report = reports.get(host);
        return report == null ? SILENT : report.capacity;
    }

    private Load load(HostId host) {
        return loads.computeIfAbsent(host, id -> new Load(new HashSet<>(), new Occupants(id), memoryOf(capacity(id))));
    }

    private HostMemory memoryOf(Capacity host) {
        HugePages pools = host.survey().hugePages();
        return new HostMemory(settings::commitLimitMiB, host.totalMiB(), host.availableMiB(), pools);
    }
}
