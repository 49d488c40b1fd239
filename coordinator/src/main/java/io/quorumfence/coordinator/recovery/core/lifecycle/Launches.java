package io.quorumfence.coordinator.recovery.core.lifecycle;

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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Turns granted permits into start orders, whichever coordinator asked for them, and ends those that stay unused. */
final class Launches {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(8);

    private final String ownPrefix;
    private final Map<Long, Long> usedNs = new HashMap<>();
    private final Map<Long, Long> repeatNs = new HashMap<>();

    /** The permit that each VM has left unused for its keep-together group. */
    private final Map<VmId, Long> passedOver = new HashMap<>();

    Launches(String ownPrefix) {
        this.ownPrefix = ownPrefix;
    }

    void accepted(long permit, long nowNs) {
        usedNs.replace(permit, nowNs);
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
        for (PermitView permit : permits) {
            Optional<VmEntry> expected = pass.toStart(permit.vm()).filter(pass.facts::isDown);
            Optional<VmEntry> down = expected.filter(entry -> pass.decision(entry.vm()) instanceof Decision.Start);
            if (awaitsOrder(permit, down)) {
                granted.add(permit.id());
                launch(pass, permit, down, dropped);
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

    private void launch(Pass pass, PermitView permit, Optional<VmEntry> down, Consumer<PermitView> dropped) {
        long sinceNs = usedNs.computeIfAbsent(permit.id(), id -> pass.nowNs);
        if (pass.nowNs < repeatNs.getOrDefault(permit.id(), Long.MIN_VALUE)) {
            return;
        }
        HostId destination = permit.destination();
        // Another coordinator may reach a destination that this one does not.
        boolean canJudge = permit.requestId().startsWith(ownPrefix) || pass.reports.containsKey(destination);
        // A slow destination may have taken the order without saying so, and its start would fail for the permit.
        boolean mayBeUsed =
                pass.placer.isLate(destination) && pass.facts.host(destination).answers();
        if (canJudge && !mayBeUsed && pass.nowNs - sinceNs > UNUSED_NS) {
            // Only its destination can end a redeemed permit, and does so by itself.
            pass.facts.having(CellFacts.Health.FIT).stream()
                    .filter(any -> permit.stage() == PermitStage.GRANTED)
                    .filter(agent -> !pass.facts.host(agent).lacksStorage())
                    .findFirst()
                    .ifPresent(agent -> pass.commands.add(new RecoveryCommand.DropPermit(agent, permit.id())));
            dropped.accept(permit);
            repeatNs.put(permit.id(), pass.nowNs + REPEAT_NS);
        } else if (down.isPresent() && mayStart(pass, down.get(), permit)) {
            long edit = neededEdit(pass, down.get());
            InventoryCalls.Source source = Optional.ofNullable(pass.requested.get(permit.vm()))
                    .flatMap(Decision.Start::source)
                    .orElse(null);
            pass.commands.add(new RecoveryCommand.StartVm(
                    destination, new RecoveryCalls.Start(permit.vm(), down.get().run(), permit.id(), edit, source)));
            repeatNs.put(permit.id(), pass.nowNs + REPEAT_NS);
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
