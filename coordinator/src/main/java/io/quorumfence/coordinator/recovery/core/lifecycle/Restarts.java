package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Asks the gate for each VM that is down. It already asks while the VM's host is only suspected, so that the permit
 * follows the proof at once; a VM is started only when it is down. Of several coordinators, the {@link Lead} asks.
 */
public final class Restarts {
    private final CellId cell;
    private final String prefix;
    private final boolean namesSiblings;
    private final Launches launches;
    private final Lead lead;
    private final StartPace pace = new StartPace();
    private final EditPause edits = new EditPause();
    private final StartOrder order = new StartOrder();
    private final FixedPortsFirst ports = new FixedPortsFirst(VmFailure.Kind.START);
    private final Map<VmId, Attempt> attempts = new TreeMap<>();
    private List<?> healthSeen = List.of();
    private long requests;
    /** The one VM for which the gate is asked before the proof while a storage is slow. */
    private Optional<VmId> early = Optional.empty();

    public Restarts(CellId cell, String process, GatePolicy gate) {
        this.cell = cell;
        namesSiblings = gate.siblingsRequired().contains(cell);
        prefix = RecoveryCalls.REQUEST_PREFIX + process + ":";
        launches = new Launches(prefix, gate.throttle().perDestination());
        lead = new Lead(process);
    }

    /** The VMs that have stopped waiting for another. */
    public Set<VmId> outOfOrder() {
        return order.timedOut();
    }

    public void bidAnswered(boolean isAccepted, long nowNs) {
        lead.answered(isAccepted, nowNs);
    }

    /** Empty unless the VM is down or may be, and recovery or an operator wants it to run. */
    public static Optional<Decision> decide(Pass pass, VmEntry entry) {
        if (!pass.facts.mayBeDown(entry) || pass.toStart(entry.vm()).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(pass.exclusion(entry)
                .<Decision>map(
                        why -> new Decision.StayDown(justStarted(pass, entry).orElse(why)))
                .orElseGet(() -> pass.requested.getOrDefault(
                        entry.vm(), new Decision.Start(Demand.start(entry), Optional.empty()))));
    }

    /** Carries out each {@link Decision.Start}, and returns how far it has come. */
    public Map<VmId, VmStatus> step(Pass pass, Function<String, Optional<Verdict>> verdicts) {
        followGate(pass, verdicts);
        Map<VmId, VmStatus> statuses = launches.step(
                pass,
                openPermits(pass),
                permit -> Optional.ofNullable(attempts.get(permit.vm()))
                        .ifPresent(attempt -> attempt.refusedBy(permit.destination())));
        List<VmEntry> due = due(pass);
        Map<VmId, Attempt> before = new TreeMap<>(attempts);
        attempts.clear();
        List<Demand> demands = new ArrayList<>();
        for (VmEntry entry : due) {

            Attempt known = before.get(entry.vm());
            Attempt attempt = known != null && known.run == entry.run() ? known : new Attempt(entry.run());
            before.remove(entry.vm(), attempt);
            attempts.put(entry.vm(), attempt);
            attempt.noteFailures(entry, pass.nowNs);
            Demand demand =
                    ((Decision.Start) pass.decision(entry.vm())).demand().refusedBy(attempt.refusals);
            VmStatus permitted = statuses.get(entry.vm());
            if (permitted != null) {
                attempt.permitted();
            }
            if (permitted == null) {
                demand(pass, demand, attempt, wait -> statuses.put(wait.vm(), wait))
                        .ifPresent(demands::add);
            } else if (!pass.placer.available().contains(permitted.destination())) {
                // Its permit names a host that takes no VMs, such as the drained host on which it has just ended.
                demands.add(demand);
            }
        }
        // An operator's start bids while the hosts still look at the VM.
        lead.step(
                pass,
                attempts.isEmpty()
                        ? !pass.toBeStarted.isEmpty()
                        : attempts.values().stream().anyMatch(attempt -> !attempt.wasRefused));
        // A VM that must wait is placed only so that no other VM takes its room.
        Map<VmId, HostId> destinations = pass.placer.place(demands);
        demands.forEach(demand -> statuses.computeIfAbsent(
                demand.vm(), vm -> request(pass, demand.entry(), Optional.ofNullable(destinations.get(vm)))));
        before.values().forEach(attempt -> attempt.cancel(pass));
        return statuses;
    }

    /** The VMs to start, the most important first. */
    private List<VmEntry> due(Pass pass) {
        List<VmEntry> due = new ArrayList<>(pass.inOrder(pass.facts::isDown));
        due.addAll(pass.inOrder(entry -> pass.facts.mayBeDown(entry) && !pass.facts.isDown(entry)));
        due.removeIf(entry -> pass.toStart(entry.vm()).isEmpty());
        edits.observe(due, pass.nowNs);
        // A stopped VM takes no room from one that has failed.
        due.addAll(pass.inOrder(pass.stoppedAndRequested()));
        due.removeIf(entry -> !(pass.decision(entry.vm()) instanceof Decision.Start));
        ports.observe(due.stream().filter(entry -> !Port.of(entry).isEmpty()).toList());
        order.observe(
                pass,
                due.stream()
                        .filter(entry ->
                                !pass.catalog.dependencies().of(entry.vm()).isEmpty())
                        .toList());
        return due;
    }

    private void followGate(Pass pass, Function<String, Optional<Verdict>> verdicts) {
        attempts.values().forEach(attempt -> attempt.follow(verdicts, pass.nowNs));
        // The gate refuses every start while a host cannot list its VMs.
        List<?> health = pass.facts.hosts().values().stream()
                .map(host -> List.of(host.health(), host.listsAll()))
                .toList();
        if (!health.equals(healthSeen)) {
            healthSeen = health;
            attempts.values().forEach(Attempt::resetBackOff);
        }
        if (pace.observe(pass)) {
            attempts.values().forEach(attempt -> attempt.cancel(pass));
        }
        followEarly(pass);
    }

    /** The destination's heartbeat can announce the new run just before its report does. That needs no operator. */
    private static Optional<VmStatus> justStarted(Pass pass, VmEntry entry) {
        return pass.catalog
                .isBehind(entry.vm())
                .filter(host -> pass.facts.host(host).health() == Health.FIT && pass.reports.containsKey(host))
                .filter(host -> pass.facts.permits().stream()
                        .anyMatch(permit -> permit.vm().equals(entry.vm())
                                && permit.destination().equals(host)
                                && permit.lastHost().equals(entry.at().host())))
                .map(host -> VmStatuses.ofStart(
                                entry, Phase.STARTING, RecoveryRefusal.PERMIT_OPEN.code(), host + " is starting it")
                        .to(host));
    }

    private List<PermitView> openPermits(Pass pass) {
        List<PermitView> permits = new ArrayList<>(pass.facts.permits());
        for (Attempt attempt : attempts.values()) {
            if (attempt.permit != null && attempt.permit.id() > pass.facts.newestPermit()) {
                permits.add(attempt.permit);
            } else {
                attempt.permit = null;
            }
        }
        permits.sort(Comparator.comparingLong(PermitView::id));
        return permits;
    }

    /** Gives a VM that must wait its status. Empty if it waits for its own host, where its room is then reserved. */
    private Optional<Demand> demand(Pass pass, Demand demand, Attempt attempt, Consumer<VmStatus> waits) {
        VmEntry entry = demand.entry();
        Optional<HostId> pending = attempt.pendingDestination()
                .filter(host ->
                        pass.placer.objection(entry, VmFailure.Kind.START, host).isEmpty())
                .filter(host -> pass.facts.isDown(entry) || !hasBetter(pass, demand, host));
        if (edits.holds(entry.vm(), pass.nowNs)) {
            attempt.cancel(pass);
            waits.accept(VmStatuses.ofStart(
                    entry,
                    Phase.WAITING,
                    RecoveryRefusal.JUST_EDITED.code(),
                    "its definition has just changed, and may change again"));
        } else if (pending.isEmpty() && isOwnHostBooting(pass, entry) && attempt.waitsForOwnHost(pass.nowNs)) {
            pass.placer.cell.reserve(entry, VmFailure.Kind.START, entry.at().host());
            attempt.cancel(pass);
            waits.accept(VmStatuses.awaitingBoot(entry));
            return Optional.empty();
        }
        return Optional.of(demand.keeping(pending));
    }

    /** Asks the gate if it is the VM's turn. */
    private VmStatus request(Pass pass, VmEntry entry, Optional<HostId> chosen) {
        Attempt attempt = Objects.requireNonNull(attempts.get(entry.vm()));
        if (!chosen.equals(attempt.pendingDestination())) {
            attempt.cancel(pass);
        }
        if (chosen.isEmpty()) {
            return pass.placer
                    .awaited(entry)
                    .map(host -> VmStatuses.awaiting(entry, host))
                    .orElseGet(() -> pass.unplaced(entry));
        }
        HostId destination = chosen.get();
        boolean followsRunningVm =
                pass.catalog.dependencies().of(entry.vm()).stream().anyMatch(pass::runs);
        Optional<String> crashed = attempt.crashPause(entry, followsRunningVm, pass.nowNs);
        if (crashed.isPresent()) {
            return VmStatuses.ofStart(entry, Phase.WAITING, RecoveryRefusal.CRASH_PAUSE.code(), crashed.get())
                    .to(destination);
        }
        Optional<String> awaited = order.objection(pass, entry);
        if (awaited.isPresent()) {
            attempt.cancel(pass);
            return VmStatuses.ofStart(entry, Phase.WAITING, StartOrder.CODE, awaited.get())
                    .to(destination);
        }
        if (!attempt.isPending && attempt.permit == null && attempt.isDue(pass.nowNs)) {
            Optional<String> rival = ports.objection(pass, entry, destination);
            if (rival.isPresent()) {
                return VmStatuses.ofStart(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), rival.get())
                        .to(destination);
            }
            if (!attempt.wasRefused && !lead.allows(attempt, pass.facts.isDown(entry), pass.nowNs)) {
                return leftToLeader(pass, entry).to(destination);
            }
            if (!hasTurn(pass, entry)) {
                return VmStatuses.ofStart(
                                entry,
                                Phase.WAITING,
                                RecoveryRefusal.STORAGE_SLOW.code(),
                                "starts are spaced out while a storage is slow")
                        .to(destination);
            }
            ask(pass, entry, attempt, destination);
        }
        return VmStatuses.ofStart(entry, Phase.WAITING, attempt.code, attempt.detail)
                .to(destination);
    }

    private static VmStatus leftToLeader(Pass pass, VmEntry entry) {
        return pass.facts.isDown(entry)
                ? VmStatuses.ofStart(
                        entry, Phase.WAITING, Awaited.PERMIT.code(), "the leading coordinator asks for its permit")
                : VmStatuses.ofStart(
                        entry,
                        Phase.WAITING,
                        Awaited.PROOF.code(),
                        entry.at().host() + " is suspected, and not fenced yet");
    }

    /** Requests that wait for a proof would all be granted at once, so on slow storage only one does. */
    private boolean hasTurn(Pass pass, VmEntry entry) {
        if (!pace.isSlow(pass.nowNs) || pass.facts.isDown(entry)) {
            return pace.take(pass.nowNs);
        }
        if (early.isEmpty()) {
            early = Optional.of(entry.vm());
            return true;
        }
        return false;
    }

    /** The early request takes its turn when its VM is down. */
    private void followEarly(Pass pass) {
        boolean isDown =
                early.flatMap(pass.catalog::vm).filter(pass.facts::isDown).isPresent();
        if (isDown) {
            pace.take(pass.nowNs);
        }
        early = early.filter(vm -> !isDown && attempts.containsKey(vm) && attempts.get(vm).isPending);
    }

    /** A mount may begin to hang, or an uplink fail, while the request waits for the proof. */
    private boolean hasBetter(Pass pass, Demand demand, HostId host) {
        VmEntry entry = demand.entry();
        Predicate<HostId> isPoor = one -> (pass.placer.isSlowFor(entry, one) && !pace.isSlow(pass.nowNs))
                || !pass.placer.vitals(one).faults(entry).isEmpty();
        return isPoor.test(host)
                && pass.placer.choose(List.of(demand)).values().stream().anyMatch(isPoor.negate());
    }

    /** After a power loss of the cell, the first host to be ready must not get the VMs of all the others. */
    private static boolean isOwnHostBooting(Pass pass, VmEntry entry) {
        HostId own = entry.at().host();
        CellFacts.Host host = pass.facts.host(own);
        return host.health() != Health.GONE
                && !entry.at().bootId().equals(host.bootId())
                && !pass.catalog.isDrained(own)
                && pass.placer.objection(entry, VmFailure.Kind.START, own).isPresent();
    }

    private void ask(Pass pass, VmEntry entry, Attempt attempt, HostId destination) {
        StartQuestion question = new StartQuestion(
                entry.vm(),
                entry.at().host(),
                destination,
                namesSiblings ? pass.facts.having(Health.FIT) : List.of(),
                cell,
                pass.catalog.policy(entry).priorityOrDefault(),
                Launches.takesLists(pass, destination));
        if (attempt.request == null || !attempt.request.question().equals(question)) {
            attempt.request = new RecoveryCommand.AskGate(prefix + ++requests + RecoveryCalls.DIRECT_SUFFIX, question);
        }
        attempt.isPending = true;
        pass.commands.add(attempt.request);
    }
}
