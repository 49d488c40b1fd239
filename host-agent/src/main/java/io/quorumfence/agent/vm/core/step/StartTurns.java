package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import io.quorumfence.model.recovery.RecoveryCalls.StartList;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Works through the coordinators' lists of starts, a few VMs at a time. It needs no coordinator to go on. */
final class StartTurns {
    /** A start that hangs must not keep the others waiting for ever. */
    private static final long TURN_NS = 60 * Agenda.SECOND;

    private record Waiting(Start order, VmEntry entry) {}

    private final Agenda agenda;
    private final RecoveryCore core;
    private final VmStarter starter;
    private final List<Waiting> line = new ArrayList<>();
    private final Map<VmId, Long> begunNs = new HashMap<>();

    private int atOnce;
    private boolean isAwaitingTurn;

    StartTurns(Agenda agenda, RecoveryCore core, VmStarter starter) {
        this.agenda = agenda;
        this.core = core;
        this.starter = starter;
    }

    void take(StartList list) {
        atOnce = list.atOnce() > 0 ? list.atOnce() : Integer.MAX_VALUE;
        for (long permit : list.recalled()) {
            if (line.removeIf(one -> one.order.permit() == permit)) {
                starter.giveBack(permit);
            }
        }
        for (Start order : list.starts()) {
            line.removeIf(one -> one.order.vm().equals(order.vm()) && one.order.permit() < order.permit());
            if (line.stream().noneMatch(one -> one.order.vm().equals(order.vm()))) {
                starter.startable(order).ifPresent(entry -> line.add(new Waiting(order, entry)));
            }
        }
        line.sort(Comparator.comparing(Waiting::entry, core.catalog.entries().byImportance()));
        advance();
    }

    /** A coordinator of 0.6 orders each start by itself, also one that waits in another coordinator's list. */
    Receipt order(Start order) {
        return core.jobs.queued.contains(order.vm()) ? Receipt.ACCEPTED : starter.order(order);
    }

    private void advance() {
        while (hasTurn()) {
            // A start that can no longer begin leaves its permit unordered, and that ends by itself.
            Start next = line.remove(0).order;
            if (starter.order(next).accepted()) {
                begunNs.put(next.vm(), agenda.nowNs);
            }
        }
        core.jobs.queued.clear();
        line.forEach(one -> core.jobs.queued.add(one.order.vm()));
        if (!line.isEmpty() && !isAwaitingTurn) {
            isAwaitingTurn = true;
            agenda.await(this::hasTurn, Agenda.SECOND, () -> {
                isAwaitingTurn = false;
                advance();
            });
        }
    }

    private boolean hasTurn() {
        begunNs.keySet().retainAll(core.jobs.starting);
        begunNs.values().removeIf(sinceNs -> agenda.nowNs - sinceNs > TURN_NS);
        return !line.isEmpty() && begunNs.size() < atOnce && core.jobs.starting.size() < VmStarter.JOBS_MAX;
    }
}
