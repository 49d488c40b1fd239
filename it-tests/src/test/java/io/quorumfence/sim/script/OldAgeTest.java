package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.OwnVms;
import io.quorumfence.coordinator.gate.core.GateObservation;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.gate.core.StartGate;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.testkit.Extended;
import io.quorumfence.wire.api.StatusMessage;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Creates and deletes VMs through the agents' recovery cores and the coordinator's gate, planner and conditions. It
 * finds each of their collections that grows with the number of VMs that there have been, and names its field.
 */
@Extended
class OldAgeTest {
    private static final int VMS = 100_000;
    private static final int AT_ONCE = 100;
    private static final int WARM = 3_000;
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(4);

    private final RecoveryStage sample = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final List<Agent> agents = new ArrayList<>();
    private final Map<HostId, AgentStatus> statuses = new HashMap<>();
    private final CellId cell = sample.h(1).config.cell();
    private final Planner planner =
            new Planner(cell, RecoverySettings.standard(RecoverySettings.Mode.RESTART), "p", GatePolicy.standard());
    private final CellConditions conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);
    private final Map<HostId, Long> polled = new HashMap<>();
    private GateState gate = (GateState) field(field(sample.coordinator, "gate"), "state");
    private long nowNs = TimeUnit.DAYS.toNanos(1);
    private int made;

    private final class Agent {
        final HostId id;
        final RecoveryCore core;
        final Scan.Cell view;
        final Map<HostId, Long> read = new HashMap<>();
        List<VmId> defined = List.of();
        List<VmId> running = List.of();
        boolean isAway;

        Agent(int number) {
            var host = sample.h(number);
            id = host.id;
            core = new RecoveryCore(
                    id,
                    (UUID) field(host, "bootId"),
                    host.config.hosts().stream()
                            .filter(peer -> !peer.equals(id))
                            .toList());
            view = new Scan.Cell(
                    CoreView.of(Objects.requireNonNull(host.agent.state())).known(), Set.of(), true);
        }

        void scan() {
            Map<VmId, Hypervisor.Active> active = new HashMap<>();
            Map<VmId, Hypervisor.Stored> stored = new HashMap<>();
            Map<VmId, Scan.Described> described = new HashMap<>();
            Map<VmId, Scan.Ending> ended = new HashMap<>();
            defined.forEach(vm -> stored.put(vm, new Hypervisor.Stored(name(vm), name(vm), List.of(disk(vm)), false)));
            running.forEach(vm -> {
                active.put(vm, new Hypervisor.Active(vm.value().getLeastSignificantBits(), true));
                described.put(vm, describe(vm));
            });
            core.expected().keySet().stream()
                    .filter(vm -> !active.containsKey(vm))
                    .forEach(vm -> ended.put(vm, new Scan.Ending(Optional.of(Hypervisor.End.STOPPED), false, false)));
            core.toDescribe(stored, active.keySet(), view, nowNs);
            core.scanned(new Scan(nowNs, view, active, stored, described, ended), nowNs);
        }

        void follow(Agent peer) {
            HostCatalog source = peer.core.catalog;
            core.catalog.heard(peer.id, source.marks());
            do {
                Catalog.Page page = source.entries().page(read.getOrDefault(peer.id, 0L));
                core.catalog.merge(source.bundle(core.catalog.fed(peer.id, page.changes()), null));
                core.fetched(peer.id, page.changes());
                read.put(peer.id, page.next());
            } while (read.getOrDefault(peer.id, 0L) < 0);
        }
    }

    @Test
    void theCellIsNotHealthyWhileItsCatalogDoesNotArrive() {
        List<Health> verdicts = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            nowNs += STEP_NS;
            agents.forEach(this::pollStatus);
            verdicts.add(plan().status().verdict());
        }
        assertThat(verdicts).startsWith(Health.DEGRADED).endsWith(Health.CRITICAL);
        assertThat(plan().status().alerts()).anyMatch(alert -> alert.code().equals("recovery-no-catalog"));

        settle();
        assertThat(plan().status().verdict()).isEqualTo(Health.HEALTHY);
    }

    @BeforeEach
    void takeStatuses() {
        for (int number = 1; number <= 3; number++) {
            Agent agent = new Agent(number);
            agents.add(agent);
            var track = gate.cell(cell).orElseThrow().agents().get(agent.id);
            statuses.put(
                    agent.id,
                    Objects.requireNonNull(track).answered().orElseThrow().status());
        }
    }

    @Test
    void nothingGrowsWithTheVmsThatWereDeleted() {
        churn(WARM);

        // The last host leaves while it knows of VMs that run.
        Agent away = agents.get(2);
        List<VmId> left = start(agents.get(0));
        away.isAway = true;
        delete(agents.get(0));
        churn(2 * WARM);
        Map<String, Long> young = sizes();
        churn(VMS - WARM);
        assertThat(grown(young)).as("while a member is away").isEmpty();
        assertThat(away.core.catalog.entries().living()).containsAll(left);

        away.isAway = false;
        settle();
        agents.forEach(
                agent -> assertThat(agent.core.catalog.entries().living()).isEmpty());
        assertThat(planner.catalog().living()).isEmpty();
        churn(VMS);
        assertThat(grown(young)).isEmpty();
        assertThat(planner.isCurrent()).isTrue();
    }

    private Map<String, Long> sizes() {
        return ReachableSizes.of(
                List.of(agents.stream().map(agent -> agent.core).toList(), planner, conditions, gate));
    }

    /** One element for each hundredth VM shows in a field that was small. */
    private Map<String, Long> grown(Map<String, Long> young) {
        Map<String, Long> grown = new TreeMap<>(sizes());
        grown.entrySet().removeIf(now -> now.getValue() <= young.getOrDefault(now.getKey(), 0L) * 3 / 2 + VMS / 200);
        return grown;
    }

    private void churn(int until) {
        while (made < until) {
            Agent agent = agents.get(made / AT_ONCE % 2);
            start(agent);
            delete(agent);
        }
    }

    private List<VmId> start(Agent agent) {
        agent.defined = IntStream.range(0, AT_ONCE)
                .mapToObj(any -> new VmId(new UUID(1, ++made)))
                .toList();
        agent.running = agent.defined;
        settle();
        Catalog known = planner.catalog();
        assertThat(known.wanted()).hasSize(AT_ONCE);
        VmId vm = agent.defined.get(0);
        var entry = known.vm(vm).orElseThrow();
        VmOrigin origin = known.origin(entry).assigned(entry, agent.id);
        var policies = known.policyRows(vm, VmPolicy.ofPlacement(List.of("group"), null, null, null), made);
        agent.core.edit(
                new RecoveryCalls.Edit(policies, List.of(), List.of(), null, null, List.of(origin)), agent.view);
        return agent.defined;
    }

    private void delete(Agent agent) {
        agent.running = List.of();
        agent.scan();
        agent.defined = List.of();
        settle();
    }

    private void settle() {
        nowNs += STEP_NS;
        List<Agent> present = agents.stream().filter(agent -> !agent.isAway).toList();
        present.forEach(Agent::scan);
        present.forEach(agent ->
                present.stream().filter(peer -> !peer.id.equals(agent.id)).forEach(agent::follow));
        present.forEach(this::pollStatus);
        present.forEach(this::pollCatalog);
        plan();
    }

    private CellPicture plan() {
        CellView view = CellView.of(gate.cell(cell).orElseThrow(), gate.policy(), nowNs);
        planner.step(CellFacts.of(view), id -> Optional.empty(), nowNs);
        conditions.changes();
        return conditions.next(view, Optional.of(planner), Risks.NONE, new CoordinatorCensus(List.of()), List.of());
    }

    private void pollStatus(Agent agent) {
        List<StatusMessage.Vm> own = agent.running.stream()
                .map(vm -> new StatusMessage.Vm(vm, name(vm), 1, "running", "", false))
                .toList();
        AgentStatus status = with(Objects.requireNonNull(statuses.get(agent.id)), new OwnVms(own, true, null));
        var seen = new GateObservation.StatusSeen(cell, agent.id, new AgentReport.Answered(status, nowNs, nowNs));
        gate = StartGate.step(gate, seen, nowNs).next();
    }

    private void pollCatalog(Agent agent) {
        var survey = RecoveryCalls.Survey.EMPTY;
        var capacity = new RecoveryCalls.Capacity("", 1 << 20, 1 << 20, List.of(), List.of(), survey);
        do {
            Catalog.Page page = agent.core.catalog.entries().page(polled.getOrDefault(agent.id, 0L));
            var feed = new RecoveryCalls.Feed(new RecoveryCalls.Cursor("one", page.next()), page.changes());
            planner.reported(agent.id, new RecoveryCalls.Report(feed, capacity, null, null, null, null), nowNs);
            polled.put(agent.id, page.next());
        } while (polled.getOrDefault(agent.id, 0L) < 0);
    }

    private static String name(VmId vm) {
        return "vm" + vm.value().getLeastSignificantBits();
    }

    private static String disk(VmId vm) {
        return Part.PATH + "/vm/" + name(vm);
    }

    private static Scan.Described describe(VmId vm) {
        Definition definition = new Definition(name(vm), name(vm), false, Definition.Extras.NONE);
        List<Part> parts = List.of(Part.of(disk(vm), Part.Use.DISK));
        return new Scan.Described(
                new Hypervisor.Description(definition, VmProfile.plain(name(vm), 128), parts, name(vm), ""),
                Map.of(disk(vm), Part.View.present(List.of(Part.EXPORT + "nfs:/" + name(vm)))),
                List.of());
    }

    private static Object field(Object of, String name) {
        try {
            return ReachableSizes.read(of, of.getClass().getDeclaredField(name));
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }

    private static AgentStatus with(AgentStatus status, OwnVms own) {
        try {
            List<Class<?>> types = new ArrayList<>();
            List<Object> values = new ArrayList<>();
            for (RecordComponent part : AgentStatus.class.getRecordComponents()) {
                types.add(part.getType());
                values.add(
                        part.getType() == OwnVms.class
                                ? own
                                : part.getAccessor().invoke(status));
            }
            return AgentStatus.class
                    .getConstructor(types.toArray(Class<?>[]::new))
                    .newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
