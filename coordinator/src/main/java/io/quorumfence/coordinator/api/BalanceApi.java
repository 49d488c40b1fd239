package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.Balance;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.status.core.PlannedVms;
import io.quorumfence.model.CellId;
import io.quorumfence.model.recovery.Catalog;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The routes of {@code qf cell balance}. Belongs to the gate's loop, and plans on a worker. */
final class BalanceApi {
    private final GateLoop gate;

    /** Callers share a plan that is being made, so that each cell keeps at most one worker busy. */
    private final Map<CellId, Future<BalancePlan>> planning = new HashMap<>();

    BalanceApi(GateLoop gate) {
        this.gate = gate;
    }

    void plan(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        CellId cell = view.cell();
        CellFacts facts = CellFacts.of(view).orElseThrow();
        Optional<String> obstacle = loop.planner().balanceObstacle(facts, gate.nowNs());
        if (obstacle.isPresent()) {
            throw RecoveryApi.notMigrated(obstacle.get());
        }
        planning.values().removeIf(Future::isComplete);
        planning.computeIfAbsent(
                        cell,
                        any -> request.vertx()
                                .executeBlocking(loop.planner().planBalance(facts, gate.nowNs())::get, false))
                .onSuccess(plan ->
                        Reply.ok(request, view(cell, plan, loop.planner().catalog())))
                .onFailure(request::fail);
    }

    private static Balance view(CellId cell, BalancePlan plan, Catalog catalog) {
        return new Balance(
                cell.value(),
                plan.moves().stream()
                        .map(move -> new Balance.Move(PlannedVms.of(move.vms(), catalog)))
                        .toList(),
                plan.hosts().stream()
                        .map(load -> new Balance.Load(
                                load.host().value(), load.memory(), load.memoryAfter(), load.cpu(), load.cpuAfter()))
                        .toList(),
                plan.unresolved(),
                plan.notes());
    }
}
