package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.PlannedWaits;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StopCalls.CellOrder;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the orders that stop guests or the cell. The agents keep and carry them out, so any coordinator can pass a
 * shutdown of the cell on to an agent that has missed it. The planner's thread owns it.
 */
public final class Stops {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(2);

    private record Heard(StopCalls.Progress progress, long atNs) {
        Optional<CellOrder> order(long nowNs) {
            return Optional.ofNullable(progress.cell())
                    .map(order -> order.withLeft(order.leftMs() - TimeUnit.NANOSECONDS.toMillis(nowNs - atNs)));
        }
    }

    private final Map<HostId, Heard> agents = new TreeMap<>();
    private final Map<HostId, Long> sentNs = new HashMap<>();
    private final PlannedWaits waits = new PlannedWaits();

    /** The revisions of the latest order in the hosts' proofs, and of the latest that an agent knows to be over. */
    private long recorded;

    private long over;

    Stops() {}

    /** The last reports stay while no agent answers, which is how a cell that is off looks. */
    void reported(HostId host, StopCalls.@Nullable Progress progress, long nowNs) {
        agents.remove(host);
        agents.values().removeIf(heard -> nowNs - heard.atNs() > FRESH_NS);
        if (progress != null) {
            agents.put(host, new Heard(progress, nowNs));
            over = Math.max(over, Objects.requireNonNullElse(progress.over(), 0L));
        }
    }

    /** The latest order that an agent reports, which may be cancelled. */
    public Optional<CellOrder> cellOrder(long nowNs) {
        return agents.values().stream()
                .flatMap(heard -> heard.order(nowNs).stream())
                .max(CellOrder.ORDER);
    }

    public boolean isCellShuttingDown() {
        return agents.values().stream()
                .flatMap(heard -> Stream.ofNullable(heard.progress.cell()))
                .max(CellOrder.ORDER)
                .filter(order -> !order.cancelled())
                .isPresent();
    }

    /** Whether only hosts that missed a shutdown of the cell are on. */
    public boolean isCellOff() {
        return recorded > over && !agents.isEmpty();
    }

    public boolean isPoweringOff() {
        return agents.values().stream().anyMatch(heard -> heard.progress.powersOff());
    }

    /** The hosts that report this order, or a later one. */
    public List<HostId> having(CellOrder order) {
        return agents.entrySet().stream()
                .filter(host -> has(host.getValue(), order))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean has(Heard heard, CellOrder order) {
        CellOrder own = heard.progress.cell();
        return own != null && CellOrder.ORDER.compare(own, order) >= 0;
    }

    /** The order for the hosts' present boots. If one is under way, the earlier deadline stands. */
    public CellOrder nextOrder(Optional<CellFacts> facts, long deadlineMs, String by, long wallMs, long nowNs) {
        Map<HostId, UUID> boots = new TreeMap<>();
        facts.ifPresent(known -> known.hosts()
                .forEach((id, host) -> Optional.ofNullable(host.bootId()).ifPresent(boot -> boots.put(id, boot))));
        agents.forEach((id, heard) -> boots.put(id, heard.progress.bootId()));
        facts.ifPresent(known -> boots.keySet().removeAll(known.removed()));
        Optional<CellOrder> before = cellOrder(nowNs);
        Optional<CellOrder> sooner = before.filter(order -> !order.cancelled() && order.leftMs() <= deadlineMs);
        // A clock that has gone back must not give an order that is over already.
        long latest = Math.max(
                Math.max(recorded, over), before.map(CellOrder::revision).orElse(0L));
        return new CellOrder(
                Math.max(wallMs, latest + 1),
                boots.entrySet().stream()
                        .map(host -> new StopCalls.Boot(host.getKey(), host.getValue()))
                        .toList(),
                sooner.map(CellOrder::deadlineMs).orElse(deadlineMs),
                sooner.map(CellOrder::leftMs).orElse(deadlineMs),
                false,
                by);
    }

    void observe(Pass pass) {
        recorded = pass.facts.cellOrder();
        sentNs.values().removeIf(atNs -> pass.nowNs - atNs > REPEAT_NS);
        cellOrder(pass.nowNs).ifPresent(order -> relay(pass, order));
        agents.forEach((host, heard) -> {
            Long own = heard.progress.over();
            if (own != null && own < over && sentNs.putIfAbsent(host, pass.nowNs) == null) {
                pass.commands.add(new RecoveryCommand.Tell<>(host, StopCalls.CELL, CellOrder.over(over)));
            }
        });
        waits.observe(
                pass,
                isCellShuttingDown(),
                isCellOff(),
                agents.values().stream()
                        .flatMap(heard -> Stream.ofNullable(heard.progress.retried()))
                        .flatMap(List::stream)
                        .toList());
    }

    Optional<Decision.StayDown> plannedWait(Pass pass, VmEntry entry) {
        return waits.decide(pass, entry);
    }

    private void relay(Pass pass, CellOrder order) {
        agents.forEach((host, heard) -> {
            if (!has(heard, order)
                    && order.hosts().contains(new StopCalls.Boot(host, heard.progress.bootId()))
                    && sentNs.putIfAbsent(host, pass.nowNs) == null) {
                pass.commands.add(new RecoveryCommand.Tell<>(host, StopCalls.CELL, order));
            }
        });
    }
}
