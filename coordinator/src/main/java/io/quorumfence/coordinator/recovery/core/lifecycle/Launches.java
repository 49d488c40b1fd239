package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Turns granted permits into one list of starts for each destination, whichever coordinator asked for them, and ends
 * those that stay unused.
 */
final class Launches {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(8);

    /** A start that waits in a list is recalled when this coordinator has not wanted it for so long. */
    private static final long RECALL_NS = TimeUnit.SECONDS.toNanos(2);

    /** What one destination shall hear in this pass. */
    private record Orders(List<RecoveryCalls.Start> starts, List<Long> recalled) {
        Orders() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private final String ownPrefix;
    private final int atOnce;
    private final Map<Long, Long> usedNs = new HashMap<>();
    private final Map<Long, Long> repeatNs = new HashMap<>();

    /** The permit that each VM has left unused for its keep-together group. */
    private final Map<VmId, Long> passedOver = new HashMap<>();

    Launches(String ownPrefix, int atOnce) {
        this.ownPrefix = ownPrefix;
        this.atOnce = atOnce;
    }

    static boolean takesLists(Pass pass, HostId host) {
        return pass.reports.containsKey(host) && pass.reports.get(host).takesLists;
    }

    /**
     * Older permits go first, so two coordinators agree on which of two conflicting placements stands.
     *
     * @param dropped told of each permit that is ended unused
     * @return the statuses of the VMs that are to start and have a permit
     */
    Map<VmId, VmStatus> step(Pass pass, List<PermitView> permits, Consumer<PermitView> dropped) {
        Map<VmId, VmStatus> starting = new LinkedHashMap<>();
        Set<Long> granted = new HashSet<>();
        Map<HostId, Orders> orders = new TreeMap<>();
        for (PermitView permit : permits) {
            Optional<VmEntry> expected = pass.toStart(permit.vm()).filter(pass.facts::isDown);
            Optional<VmEntry> down = expected.filter(entry -> pass.decision(entry.vm()) instanceof Decision.Start);
            if (awaitsOrder(permit, down) || (down.isEmpty() && isTaken(pass, permit))) {
                granted.add(permit.id());
                launch(pass, permit, down, orders.computeIfAbsent(permit.destination(), any -> new Orders()), dropped);
            }
            // A VM looks held while only its new host's heartbeat shows the start. It has taken its memory by then.
            expected.ifPresent(entry -> pass.placer.cell.reserve(entry, VmFailure.Kind.START, permit.destination()));
            down.ifPresent(entry -> starting.putIfAbsent(
                    entry.vm(),
                    VmStatuses.ofStart(
                                    entry,
                                    VmStatus.Phase.STARTING,
                                    RecoveryRefusal.PERMIT_OPEN.code(),
                                    permit.destination() + " has permit " + permit.id() + " to start it")
                            .to(permit.destination())));
        }
        orders.forEach((destination, all) -> send(pass, destination, all));
        passedOver
                .keySet()
                .removeIf(vm -> pass.toStart(vm).filter(pass.facts::isDown).isEmpty());
        usedNs.keySet().retainAll(granted);
        repeatNs.keySet().retainAll(granted);
        return starting;
    }

    /** A direct permit is redeemed from the beginning. Its destination knows whether it has been used. */
    private static boolean awaitsOrder(PermitView permit, Optional<VmEntry> down) {
        return permit.stage() == PermitStage.GRANTED
                ? permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX)
                : RecoveryCalls.isDirect(permit.requestId())
                        && down.filter(entry -> entry.at().host().equals(permit.lastHost()))
                                .isPresent();
    }

    /** Whether the destination is starting the VM for recovery, or has it in its list. */
    private static boolean isTaken(Pass pass, PermitView permit) {
        HostFindings report = pass.reports.get(permit.destination());
        return report != null
                && report.starting.contains(permit.vm())
                && permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX);
    }

    private void launch(
            Pass pass, PermitView permit, Optional<VmEntry> down, Orders orders, Consumer<PermitView> dropped) {
        HostId destination = permit.destination();
        boolean isTaken = isTaken(pass, permit);
        Optional<VmEntry> wanted = down.filter(entry -> mayStart(pass, entry, permit));
        if (isTaken && wanted.isPresent()) {
            usedNs.put(permit.id(), pass.nowNs);
        }
        long unusedNs = pass.nowNs - usedNs.computeIfAbsent(permit.id(), id -> pass.nowNs);
        // Another coordinator may reach a destination that this one does not.
        boolean canJudge = permit.requestId().startsWith(ownPrefix) || pass.reports.containsKey(destination);
        // A slow destination may have taken the order without saying so, and its start would fail for the permit.
        boolean mayBeUsed =
                pass.placer.isLate(destination) && pass.facts.host(destination).answers();
        boolean isUnused = canJudge && !mayBeUsed && unusedNs > UNUSED_NS;
        boolean isRecalled = isTaken && !pass.placer.isLate(destination) && unusedNs > RECALL_NS;
        boolean isOrdered = wanted.isPresent() && !isUnused && !isTaken;
        if (pass.nowNs < repeatNs.getOrDefault(permit.id(), Long.MIN_VALUE) || !(isUnused || isRecalled || isOrdered)) {
            return;
        }
        repeatNs.put(permit.id(), pass.nowNs + REPEAT_NS);
        if (isOrdered) {
            orders.starts.add(start(pass, wanted.get(), permit));
        }
        if (isRecalled) {
            orders.recalled.add(permit.id());
        }
        if (isUnused) {
            drop(pass, permit);
            dropped.accept(permit);
        }
    }

    private static RecoveryCalls.Start start(Pass pass, VmEntry entry, PermitView permit) {
        InventoryCalls.Source source = Optional.ofNullable(pass.requested.get(entry.vm()))
                .flatMap(Decision.Start::source)
                .orElse(null);
        return new RecoveryCalls.Start(entry.vm(), entry.run(), permit.id(), neededEdit(pass, entry), source);
    }

    /** Only its destination can end a redeemed permit, and does so by itself. */
    private static void drop(Pass pass, PermitView permit) {
        pass.facts.having(CellFacts.Health.FIT).stream()
                .filter(any -> permit.stage() == PermitStage.GRANTED)
                .filter(agent -> !pass.facts.host(agent).lacksStorage())
                .findFirst()
                .ifPresent(agent -> pass.commands.add(new RecoveryCommand.DropPermit(agent, permit.id())));
    }

    private void send(Pass pass, HostId destination, Orders orders) {
        if (takesLists(pass, destination)) {
            RecoveryCalls.StartList.of(orders.starts, orders.recalled, atOnce)
                    .forEach(list ->
                            pass.commands.add(new RecoveryCommand.Tell<>(destination, RecoveryCalls.STARTS, list)));
        } else {
            orders.starts.forEach(
                    start -> pass.commands.add(new RecoveryCommand.Tell<>(destination, RecoveryCalls.START, start)));
        }
    }

    /**
     * Two coordinators may each have placed a part of a keep-together group. The later permit then stays unused, but
     * only once, because placement may have had its reason to split the group.
     */
    private boolean mayStart(Pass pass, VmEntry entry, PermitView permit) {
        return pass.placer
                        .objection(entry, VmFailure.Kind.START, permit.destination())
                        .isEmpty()
                && !(pass.placer.splitsGroup(entry, permit.destination())
                        && passedOver.computeIfAbsent(entry.vm(), vm -> permit.id()) == permit.id());
    }

    /**
     * The last edit that bears on what is started. A later one only notes an arrival, a reset, an end or a failure, and
     * may have reached this coordinator alone before its host died.
     */
    private static long neededEdit(Pass pass, VmEntry entry) {
        return pass.catalog
                .latestChange(entry.vm())
                .filter(change -> change.run() <= entry.run() && entry.machine() != null)
                .map(change -> Math.min(change.edit(), entry.edit()))
                .orElse(entry.edit());
    }
}
