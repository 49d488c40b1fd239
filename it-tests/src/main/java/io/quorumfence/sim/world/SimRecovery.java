package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.VmLookup;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmIntent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Automatic recovery in a simulated cell: the VMs' definitions and disks, the agents' cores and the coordinators. */
public final class SimRecovery {
    static final String NOT_LISTED = "not listed";
    private static final long TICK_NS = 500 * SimCell.MILLI;
    private static final long BATCH_NS = 100 * SimCell.MILLI;

    /** QF_DRAIN_WAIT of quorumfence-drain.service. */
    private static final long DRAIN_WAIT_NS = 600_000 * SimCell.MILLI;

    public final SimOwners owners;
    public final SimGuests guests;
    public final SimHardware hardware;
    public final SimLinks links;
    public final IntentWatch intents;
    public final SimQemus qemus = new SimQemus();
    public final SimStops stops = new SimStops(this);

    /** Starts that recovery handed to libvirt. */
    public int starts;

    /** What slow disks add to the check of a VM's files. */
    public long checkDelayNs;

    /** How long an agent dawdles between the check of a start and its redemption. */
    public long redeemPauseNs;

    /** The settings of the coordinators that start from now on. */
    public RecoverySettings.Moves moves = RecoverySettings.Moves.NONE;

    public RecoverySettings.Mode mode = RecoverySettings.Mode.RESTART;

    /** Migrations that agents have taken on. */
    public int migrations;

    /** Hosts whose shutdown waits for their agent. */
    public final Set<HostId> draining = new HashSet<>();

    final SimImages images = new SimImages();
    final SimMarks marks = new SimMarks(this);
    final VmHistory history;
    final DefinitionWatch watch;

    private final SimCell cell;
    private final List<SimDomains> domains = new ArrayList<>();
    private final List<SimRecoveryAgent> agents = new ArrayList<>();
    private final List<SimPlanner> planners = new ArrayList<>();
    private final Map<HostId, SimBackup> backups = new HashMap<>();
    private boolean isFollowDue;

    /** No VM may run yet. */
    public SimRecovery(SimCell cell) {
        this.cell = cell;
        history = new VmHistory(cell, host -> agent(host).areFeedsStalled);
        owners = new SimOwners(cell, this);
        guests = new SimGuests(cell);
        hardware = new SimHardware(cell);
        links = new SimLinks(cell);
        intents = new IntentWatch(cell, this);
        watch = new DefinitionWatch(cell, this);
        for (SimHost host : cell.hosts()) {
            domains.add(new SimDomains(host, this));
            agents.add(new SimRecoveryAgent(host, this));
        }
        cell.recovery = this;
        tick();
    }

    public SimPlanner startCoordinator() {
        return startCoordinator(cell.faults.gates());
    }

    /** One that uses the networks of the host with this index. The caller kills it when that host dies. */
    public SimPlanner startCoordinator(int place) {
        SimPlanner planner = new SimPlanner(cell, this, place, "c" + planners.size());
        planners.add(planner);
        return planner;
    }

    public List<SimPlanner> livingCoordinators() {
        return planners.stream().filter(SimPlanner::isAlive).toList();
    }

    /** What {@code qf recovery} shows for the VM, if possible through a coordinator that knows the cell. */
    public String status(VmId vm) {
        return planners.stream()
                .sorted(Comparator.comparing(one -> !one.planner().isCurrent()))
                .flatMap(planner -> planner.status(vm).stream())
                .findFirst()
                .orElse(NOT_LISTED);
    }

    /** Why recovery leaves a VM down that its owner did not stop. */
    public Optional<Limit> obstacle(VmId vm, List<SimHost> destinations) {
        return new RecoveryObstacles(cell, this, vm, destinations).find(status(vm));
    }

    public SimWriters writers(SimHost host) {
        return agent(host).writers;
    }

    public SimDomains domains(SimHost host) {
        return domains.get(host.index);
    }

    /** A host that is off loses its catalog and its stored definitions. */
    public void reinstall(SimHost host) {
        agent(host).files.clear();
        List.copyOf(domains(host).stored.keySet()).forEach(domains(host)::undefine);
        history.forget(host);
    }

    public SimBackup backUp(SimHost host) {
        backups.put(host.id, new SimBackup(this, host));
        return lastBackup(host).orElseThrow();
    }

    public Optional<SimBackup> lastBackup(SimHost host) {
        return Optional.ofNullable(backups.get(host.id));
    }

    /** As {@code qf vm start}, through a living coordinator. */
    public void askToStart(VmId vm) {
        SimPlanner newest = planners.get(planners.size() - 1);
        VmIntent.Wish wish = new VmIntent.Wish(VmIntent.Goal.START, null, null, false);
        if (intents.coordinators().isEmpty()) {
            newest.ask(vm, wish);
        } else {
            intents.ask(intents.coordinators().get(0), vm, wish);
        }
    }

    /** As {@code qf vm define} without {@code --force}. */
    public void define(SimHost host, VmSpec spec) {
        owners.putBack(host, spec);
        agent(host).call(VmLookup.DEFINED, new VmLookup.Defined(spec.vm(), spec.text(), null), receipt -> {});
    }

    /** As {@code qf vm define --force}, with this definition or else the catalog's. */
    public void choose(SimHost host, VmId vm, Optional<VmSpec> spec) {
        agent(host).call(VmLookup.FIND, new VmLookup.Request(vm.toString()), answer -> {
            VmLookup found = (VmLookup) answer;
            VmSpec chosen = spec.orElseGet(
                    () -> images.read(found.matches().get(0).definition().persistent()));
            domains(host).stored.put(vm, chosen);
            history.add(
                    VmChange.Kind.EDIT,
                    host,
                    chosen,
                    () -> chosen.equals(domains(host).stored.get(vm)));
            agent(host).call(VmLookup.DEFINED, new VmLookup.Defined(vm, chosen.text(), true), receipt -> {});
        });
    }

    /** As {@code qf vm retry --force}. */
    public void force(SimHost through, VmId vm) {
        agent(through).awake().ifPresent(process -> {
            RecoveryCalls.Run run =
                    new RecoveryCalls.Run(vm, process.core.catalog.entries().lastRun(vm));
            process.call(
                    RecoveryCalls.EDIT, new RecoveryCalls.Edit(List.of(), List.of(), List.of(), run, null), any -> {});
        });
    }

    /** As {@code qf vm forget}. */
    public void forget(SimHost through, VmId vm) {
        RecoveryCalls.Run run = new RecoveryCalls.Run(vm, catalog(through).lastRun(vm));
        agent(through)
                .call(
                        RecoveryCalls.EDIT,
                        new RecoveryCalls.Edit(List.of(), List.of(), List.of(), null, run),
                        any -> {});
    }

    /** An operator drains the host. */
    public void drain(SimHost host) {
        Catalog.Drain drain = new Catalog.Drain(host.id, 1, true, "operator", "");
        RecoveryCalls.Edit edit = new RecoveryCalls.Edit(List.of(), List.of(drain), List.of());
        agent(host).call(RecoveryCalls.EDIT, edit, receipt -> {});
    }

    /** A plain reboot or poweroff, which first waits for the agent as qf-drain does. */
    public void shutDown(SimHost host, boolean powersOff, long offNs) {
        draining.add(host.id);
        Set<SimRecoveryProcess> waiting = new HashSet<>();
        agent(host).awake().ifPresent(process -> {
            waiting.add(process);
            process.tell(new HostInput.ShutdownAsked(powersOff, done -> waiting.clear()));
        });
        awaitDrain(host, waiting, cell.time.nowNs() + DRAIN_WAIT_NS, offNs);
    }

    private void awaitDrain(SimHost host, Set<SimRecoveryProcess> waiting, long endNs, long offNs) {
        if (cell.time.nowNs() < endNs
                && agent(host).present().filter(waiting::contains).isPresent()) {
            host.after(BATCH_NS, () -> awaitDrain(host, waiting, endNs, offNs));
        } else {
            agent(host).call(RecoveryCalls.PROCEED, new RecoveryCalls.Shutdown(false, false), receipt -> {});
            links.transfers.stream().filter(transfer -> transfer.from == host).forEach(SimTransfer::abort);
            draining.remove(host.id);
            host.shutDown(offNs);
        }
    }

    /** The host's agent fetches nothing from its peers' catalogs, and otherwise works. */
    public void stallFeeds(SimHost host, boolean stalled) {
        agent(host).areFeedsStalled = stalled;
    }

    /** Until the host's agent restarts. */
    public void keepTombstones(SimHost host, int count) {
        Fields.set(agent(host).present().orElseThrow().core.catalog, "tombstones", count);
    }

    /** Of the host's running agent, for reading only. */
    public Catalog catalog(SimHost host) {
        return agent(host).present().orElseThrow().core.catalog.entries();
    }

    public boolean isStarting(SimHost host, VmId vm) {
        return agent(host).present().orElseThrow().core.starting().contains(vm);
    }

    SimRecoveryAgent agent(SimHost host) {
        return agents.get(host.index);
    }

    /** A catalog has changed. */
    void followSoon() {
        if (!isFollowDue) {
            isFollowDue = true;
            cell.time.after(BATCH_NS, () -> {
                isFollowDue = false;
                follow();
            });
        }
    }

    private void follow() {
        agents.forEach(agent -> agent.awake().ifPresent(process -> process.feeds.follow()));
    }

    private void tick() {
        domains.forEach(SimDomains::look);
        guests.look();
        intents.look();
        follow();
        history.look(host -> !host.vms.libvirtHangs
                && agent(host).awake().filter(process -> process.hasScanned).isPresent());
        cell.time.after(TICK_NS, this::tick);
    }

    /** How many failed starts of this kind a host has counted for itself. */
    public int failures(SimHost host, VmId vm, VmFailure.Kind kind) {
        return agent(host)
                .awake()
                .flatMap(running -> running.core.catalog.entries().vm(vm))
                .map(entry -> entry.failuresOn(host.id, kind))
                .orElse(0);
    }
}
