package io.quorumfence.coordinator.recovery.core.shutdown;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Stopping.Agentless;
import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.coordinator.protocol.Stopping.Guest;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Stops;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ShutdownProof;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.ShutdownOrder;
import io.quorumfence.model.recovery.StopCalls.CellOrder;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides the calls of {@code qf cell shutdown}, for the API and the simulator. Use it on the planner's thread. */
public record CellShutdownCalls(CellView view, Planner planner) {
    /** What the caller does before it answers with {@link #show}. */
    public sealed interface Decision {}

    /** One agent's receipt is enough, because every coordinator passes on what that one reports. */
    public record Send(CellOrder order, List<HostId> agents) implements Decision {}

    public record Refuse(RefusalCode code, String why) implements Decision {}

    public record Nothing() implements Decision {}

    public Decision order(long deadlineMs, String by, long wallMs) {
        Stream<HostId> living =
                CellFacts.of(view).stream().flatMap(facts -> facts.having(CellFacts.Health.FIT).stream());
        return planner.firstTooOld(living)
                .<Decision>map(host -> new Refuse(
                        ApiRefusal.AGENT_TOO_OLD, "upgrade the agent on " + host + ", or power all hosts off together"))
                .orElseGet(() -> new Send(next(deadlineMs, by, wallMs), planner.reporting()));
    }

    public Decision cancel(String by, long wallMs) {
        Stops stops = planner.stops();
        if (stops.isPoweringOff()) {
            return new Refuse(RecoveryRefusal.CELL_SHUTDOWN, "the hosts are already powering off");
        }
        Optional<CellOrder> order =
                stops.isCellOff() ? Optional.of(next(0, by, wallMs)) : stops.cellOrder(view.nowNs());
        return order.<Decision>map(known -> new Send(known.cancellation(), planner.reporting()))
                .orElseGet(Nothing::new);
    }

    private CellOrder next(long deadlineMs, String by, long wallMs) {
        return planner.stops().nextOrder(CellFacts.of(view), deadlineMs, by, wallMs, view.nowNs());
    }

    public CellStop show() {
        Optional<CellOrder> order = planner.stops().cellOrder(view.nowNs());
        Optional<CellFacts> facts = CellFacts.of(view);
        Predicate<VmEntry> runs = entry -> entry.state() == VmEntry.State.RUNNING
                && facts.filter(known -> known.isDown(entry)).isEmpty();
        return new CellStop(
                view.cell().value(),
                state(order),
                order.filter(known -> !known.cancelled())
                        .map(known -> Math.max(0, known.leftMs()))
                        .orElse(0L),
                planner.catalog().wanted().stream()
                        .filter(runs)
                        .map(entry -> entry.profile().name())
                        .sorted()
                        .toList(),
                view.assessments().stream()
                        .filter(host -> host.belongs() && hasMissed(host, order))
                        .map(host -> host.host().value())
                        .toList(),
                order.map(known -> agentless(known, runs)).orElse(List.of()));
    }

    /** Not a host that is cut off or only out of this coordinator's reach: its lease may need its agent. */
    private List<Agentless> agentless(CellOrder order, Predicate<VmEntry> runs) {
        List<HostId> away = view.assessments().stream()
                .filter(host -> host.state() == HostState.AGENT_AWAY)
                .map(HostAssessment::host)
                .toList();
        ShutdownOrder turns = new ShutdownOrder(planner.catalog(), runs);
        long spentMs = order.deadlineMs() - order.leftMs();
        return order.hosts().stream()
                .filter(boot -> away.contains(boot.host()))
                .map(boot -> new Agentless(
                        boot.host().value(),
                        boot.bootId().toString(),
                        planner.catalog().wanted().stream()
                                .filter(entry ->
                                        runs.test(entry) && entry.at().host().equals(boot.host()))
                                .map(entry -> new Guest(
                                        entry.vm().toString(),
                                        entry.profile().name(),
                                        Math.max(0, Math.round(turns.turn(entry) * order.deadlineMs()) - spentMs)))
                                .toList()))
                .toList();
    }

    private String state(Optional<CellOrder> order) {
        Stops stops = planner.stops();
        if (stops.isCellShuttingDown()) {
            return stops.isPoweringOff() ? "powering-off" : "stopping-guests";
        }
        if (stops.isCellOff()) {
            return "off";
        }
        return order.isPresent() ? "cancelled" : "none";
    }

    /** A host that is down needs no cancellation, but it may boot at any time and then stays on. */
    private boolean hasMissed(HostAssessment host, Optional<CellOrder> order) {
        Stops stops = planner.stops();
        boolean hasObeyed = host.proof()
                .filter(proof -> ShutdownProof.cellOrder(proof.evidenceText()) > 0)
                .isPresent();
        boolean lacksOrder = order.filter(known -> !stops.having(known).contains(host.host()))
                .isPresent();
        if (stops.isCellShuttingDown()) {
            return !hasObeyed && (lacksOrder || isRebooting(host.host()));
        }
        return stops.isCellOff() ? !hasObeyed : lacksOrder && host.proof().isEmpty();
    }

    private boolean isRebooting(HostId host) {
        return planner.capacity(host)
                .map(RecoveryCalls.Capacity::survey)
                .map(RecoveryCalls.Survey::shutdown)
                .filter(shutdown -> !shutdown.powersOff())
                .isPresent();
    }
}
