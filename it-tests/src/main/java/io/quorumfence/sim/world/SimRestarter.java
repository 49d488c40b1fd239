package io.quorumfence.sim.world;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A careful caller: it asks the production gate until it has a permit, then redeems it and starts the VM. */
public final class SimRestarter {
    private static final long REDEEM_NS = 300_000 * SimCell.MILLI;

    /** The caller gives a VM up after this many starts on hosts whose hook cannot answer in time. */
    private static final int HOPELESS_STARTS = 5;

    private record Request(String id, SimHost last, SimHost destination) {}

    private final SimCell cell;
    private final Map<VmId, Request> requests = new HashMap<>();
    private @Nullable SimCoordinator coordinator;
    private final Map<VmId, String> refusals = new HashMap<>();
    private final Map<VmId, Integer> hopelessStarts = new HashMap<>();
    private int asked;

    public SimRestarter(SimCell cell) {
        this.cell = cell;
    }

    /** Called again and again while the VM is down and has no permit. */
    public void want(VmId vm, SimHost ranOn, CellRecord record) {
        if (obstacle(vm).isPresent()) {
            return;
        }
        if (coordinator == null) {
            coordinator = new SimCoordinator(cell, SimGate.LONG_TTL_MS, 0);
            coordinator.patient = true;
        }
        List<SimHost> destinations = new Obstacles(cell, record).destinations();
        SimHost last = record.openPermits(vm).stream()
                .reduce((older, newer) -> newer)
                .map(Permit::destination)
                .map(cell::host)
                .orElse(ranOn);
        Request open = requests.get(vm);
        if (open != null && coordinator.verdict(open.id()) instanceof Verdict.Pending) {
            if (open.last() == last && destinations.contains(open.destination())) {
                return;
            }
            coordinator.cancel(open.id());
        }
        if (open != null && coordinator.verdict(open.id()) instanceof Verdict.Refuse refusal) {
            refusals.put(vm, refusal.code() + ": " + refusal.text());
        }
        if (!destinations.isEmpty()) {
            Request request = new Request("r-" + ++asked, last, destinations.get(asked % destinations.size()));
            requests.put(vm, request);
            StartQuestion question = new StartQuestion(vm, last.id, request.destination().id, List.of(), null);
            coordinator.ask(request.id(), question, permit -> start(vm, request.destination(), permit));
        }
    }

    /** Why the VM stays down although it got permits. */
    public Optional<Limit> obstacle(VmId vm) {
        return hopelessStarts.getOrDefault(vm, 0) >= HOPELESS_STARTS
                ? Optional.of(Limit.HOOK_DEADLINE)
                : Optional.empty();
    }

    /** The gate's latest answer, for a violation's text. */
    public String answer(VmId vm) {
        Request request = requests.get(vm);
        Verdict verdict = request == null || coordinator == null ? null : coordinator.verdict(request.id());
        return (verdict == null ? "not asked" : verdict.code()) + "; last refusal " + refusals.getOrDefault(vm, "none");
    }

    private void start(VmId vm, SimHost on, long permit) {
        cell.allowed(vm, permit);
        if (Obstacles.hasShortHookDeadline(on)) {
            hopelessStarts.merge(vm, 1, Integer::sum);
        }
        cell.calls.call(
                cell.faults.gates(), on, REDEEM_NS, id -> new RequestObservation.RedeemAsked(id, permit, vm), reply -> {
                    if (reply instanceof ReplyCommand.ReplyPermit got
                            && got.permit().stage() == PermitStage.REDEEMED) {
                        on.after(0, () -> on.vms.start(vm, 20 * SimCell.MILLI, 100 * SimCell.MILLI));
                    }
                });
    }
}
