package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.PlannedVms;
import io.quorumfence.coordinator.core.recovery.BalancePlan;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Balance;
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

    void plan(RoutingContext request, CellView view, RecoveryLoop loop) {
        CellId cell = view.state().cell();
        CellFacts facts = CellFacts.of(view).orElseThrow();
        Optional<String> obstacle = loop.planner().balanceObstacle(facts, gate.nowNs());
        if (obstacle.isPresent()) {
            RecoveryApi.notMigrated(obstacle.get()).send(request);
            return;
        }
        planning.values().removeIf(Future::isComplete);
        planning.computeIfAbsent(
                        cell,
                        any -> request.vertx()
                                .executeBlocking(loop.planner().planBalance(facts, gate.nowNs())::get, false))
                .onSuccess(
                        plan -> Reply.json(200, view(cell, plan, loop.planner().catalog()))
                                .send(request))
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
