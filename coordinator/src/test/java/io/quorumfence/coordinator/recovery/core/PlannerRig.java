package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.maintenance.RequestedMove;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.Capability;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A planner before three hosts with 4 GiB for VMs each. Its requests stay pending unless a test answers them. */
final class PlannerRig {
    static final HostId H1 = new HostId("h1");
    static final HostId H2 = new HostId("h2");
    static final HostId H3 = new HostId("h3");
    static final UUID BOOT = new UUID(0, 1);

    final Planner planner;
    final Catalog catalog = new Catalog();
    final Map<HostId, CellFacts.Host> hosts = new TreeMap<>();
    final Map<HostId, Capacity> capacities = new TreeMap<>();
    final List<PermitView> permits = new ArrayList<>();
    final Set<VmId> ignored = new HashSet<>();
    final Set<HostId> removed = new HashSet<>();
    Verdict verdict = new Verdict.Pending(Awaited.PROOF, "", 0, List.of());
    long latencyMs;
    boolean onHold;
    /** What these hosts send in place of the catalog. */
    final Map<HostId, Catalog.Changes> feeds = new HashMap<>();

    /** The VMs that these hosts have taken from their lists of starts. */
    final Map<HostId, List<VmId>> starting = new HashMap<>();

    List<String> capabilities = Capability.announced();

    /** The answer to each bid; null for none. */
    @Nullable
    Boolean leads = true;

    int bids;

    private boolean hasLed;
    private long nowNs;

    PlannerRig(RecoverySettings.Mode mode) {
        this(RecoverySettings.standard(mode));
    }

    PlannerRig(RecoverySettings settings) {
        planner = new Planner(new CellId("c"), settings, "p", GatePolicy.standard());
        for (HostId host : List.of(H1, H2, H3)) {
            set(host, Health.FIT);
            survey(host, List.of());
        }
    }

    void survey(HostId host, Map<Part, Part.Flaw> flaws) {
        List<RecoveryCalls.Finding> findings = flaws.entrySet().stream()
                .map(found -> new RecoveryCalls.Finding(found.getKey().key(), found.getValue()))
                .toList();
        survey(host, findings);
    }

    void survey(HostId host, List<RecoveryCalls.Finding> findings) {
        capacities.put(
                host,
                new Capacity(
                        "",
                        4_608,
                        4_608,
                        List.of(),
                        List.of(),
                        new RecoveryCalls.Survey(findings, List.of(), null, null, null, null, null, null, null)));
    }

    /** A fit host with ten CPUs, and so much memory for VMs. */
    void host(HostId host, long roomMiB, long availableMiB, int cpuPercent, HostUsage.Vm... vms) {
        set(host, Health.FIT);
        RecoveryCalls.Survey survey = RecoveryCalls.Survey.EMPTY.with(new HostUsage(10, cpuPercent, List.of(vms)));
        capacities.put(host, new Capacity("", roomMiB + 512, availableMiB, List.of(), List.of(), survey));
    }

    void host(HostId host, long roomMiB) {
        host(host, roomMiB, roomMiB, 0);
    }

    /** The VM has started on the host, or migrated to it. */
    void arrive(VmId vm, HostId host) {
        VmEntry entry = catalog.vm(vm).orElseThrow();
        catalog.merge(entry.started(new VmEntry.Location(host, BOOT, entry.run() + 1), entry.profile()));
    }

    void set(HostId host, Health health) {
        hosts.put(host, new CellFacts.Host(health, BOOT, health == Health.FIT, Set.of()));
    }

    VmEntry vm(HostId host, VmProfile profile) {
        VmEntry entry =
                VmEntry.first(new VmId(new UUID(0, catalog.sequence())), new VmEntry.Location(host, BOOT, 1), profile);
        catalog.merge(entry);
        return entry;
    }

    VmEntry vm(HostId host, long memoryMiB, VmPolicy policy) {
        return vm(
                host,
                new VmProfile("vm" + catalog.sequence(), memoryMiB, List.of(), policy, false, "", false, List.of()));
    }

    VmEntry vm(HostId host) {
        return vm(host, 128, VmPolicy.UNSET);
    }

    /** A VM as a current agent describes it. */
    VmEntry machine(HostId host, Part... parts) {
        return describe(vm(host), new Machine(host, "", List.of(parts), false, false, null, false, List.of()));
    }

    VmEntry describe(VmEntry vm, Machine machine) {
        VmEntry next = catalog.vm(vm.vm()).orElseThrow().described(vm.profile(), machine);
        catalog.merge(next);
        return next;
    }

    /** The heartbeat of the VM's host speaks of this edit. */
    void announce(VmEntry vm, long edit) {
        catalog.merge(new Catalog.Sync(
                List.of(new Catalog.Change(vm.vm(), vm.run(), edit, vm.at().host())), List.of(), List.of()));
    }

    void merge(VmOrigin origin) {
        catalog.merge(new Catalog.Changes(List.of(), List.of(), List.of(), null, null, List.of(origin)));
    }

    void policy(VmId vm, VmPolicy policy) {
        catalog.merge(
                new Catalog.Changes(List.of(), List.of(new Catalog.Policy(vm, catalog.sequence(), policy)), List.of()));
    }

    void fail(VmEntry vm, HostId host, VmFailure.Kind kind, int times) {
        for (int i = 0; i < times; i++) {
            catalog.merge(catalog.vm(vm.vm()).orElseThrow().failed(host, kind, "libvirt's reason"));
        }
    }

    /** As if another coordinator had asked for it. */
    void grant(VmEntry vm, HostId destination) {
        grant(vm, destination, "", PermitStage.GRANTED);
    }

    void grantDirect(VmEntry vm, HostId destination) {
        grant(vm, destination, RecoveryCalls.DIRECT_SUFFIX, PermitStage.REDEEMED);
    }

    private void grant(VmEntry vm, HostId destination, String suffix, PermitStage stage) {
        permits.add(new PermitView(
                permits.size() + 1,
                RecoveryCalls.REQUEST_PREFIX + "other:1" + suffix,
                vm.vm(),
                vm.at().host(),
                destination,
                1,
                stage,
                "time",
                null,
                null));
    }

    CellFacts facts() {
        return new CellFacts(
                hosts, permits, permits.size(), ignored, latencyMs, removed, onHold, Set.of(), 0, false, false);
    }

    /** The commands of so many seconds, at one step a second. */
    List<RecoveryCommand> run(int seconds) {
        List<RecoveryCommand> commands = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            nowNs += 1_000_000_000L;
            Catalog.Changes all = catalog.since(0);
            capacities.forEach((host, capacity) -> {
                var feed = new RecoveryCalls.Feed(RecoveryCalls.Cursor.START, feeds.getOrDefault(host, all));
                planner.reported(host, report(host, feed, capacity), nowNs);
            });
            List<RecoveryCommand> stepped = new ArrayList<>(step());
            if (stepped.removeIf(RecoveryCommand.BidForLead.class::isInstance) && leads != null) {
                bids++;
                planner.bidAnswered(leads, nowNs);
                stepped.addAll(hasLed || !leads ? List.of() : step());
                hasLed = leads;
            } else {
                hasLed = false;
            }
            commands.addAll(stepped);
        }
        return commands;
    }

    private List<RecoveryCommand> step() {
        return planner.step(Optional.of(facts()), id -> Optional.of(verdict), nowNs);
    }

    private RecoveryCalls.Report report(HostId host, RecoveryCalls.Feed feed, Capacity capacity) {
        var shared = new IntentBook.Shared(List.of(), starting.getOrDefault(host, List.of()));
        return new RecoveryCalls.Report(feed, capacity, capabilities, null, shared, null);
    }

    /** The list in which the host gets the first run of this VM. */
    static RecoveryCommand order(HostId host, VmEntry vm, long permit) {
        var start = new RecoveryCalls.Start(vm.vm(), 1, permit, 0, null);
        return new RecoveryCommand.Tell<>(
                host, RecoveryCalls.STARTS, new RecoveryCalls.StartList(List.of(start), List.of(), 10));
    }

    static boolean isOrder(RecoveryCommand command) {
        return command instanceof RecoveryCommand.Tell<?> tell
                && tell.order() instanceof RecoveryCalls.StartList list
                && !list.starts().isEmpty();
    }

    List<StartQuestion> asks(int seconds) {
        return run(seconds).stream()
                .flatMap(command ->
                        command instanceof RecoveryCommand.AskGate ask ? Stream.of(ask.question()) : Stream.empty())
                .toList();
    }

    List<HostId> destinations(int seconds) {
        return asks(seconds).stream().map(StartQuestion::destination).toList();
    }

    VmStatus status(VmEntry entry) {
        return planner.statuses().stream()
                .filter(vm -> vm.vm().equals(entry.vm()))
                .findFirst()
                .orElseThrow();
    }

    List<String> alerts() {
        return planner.alertsFor(H1).stream().map(RecoveryCalls.Notice::code).toList();
    }

    /** The VM and its partners, each with its destination. Or one entry that says why the VM cannot move. */
    List<VmStatus> planMigration(VmEntry vm, Optional<HostId> wanted) {
        return RequestedMove.plan(planner.passWithMigrations(facts(), 0), vm, wanted);
    }
}
