package io.quorumfence.coordinator.gate;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether every host that could start a VM enforces the libvirt hook. The answer to a fence request includes
 * that, so a cloud knows whether the hosts would refuse a second start of a VM. Belongs to the gate's loop.
 */
public final class HookSurvey {
    /** A cloud asks once for each VM of a dead host; those calls share one survey. */
    private static final long SHARED_NS = SECONDS.toNanos(1);

    private final GateLoop gate;
    private final Map<AgentAddress, Asked> asked = new HashMap<>();

    private record Asked(long atNs, Future<Boolean> enforces) {}

    public HookSurvey(GateLoop gate) {
        this.gate = gate;
    }

    /** False while a host that is not proven gone does not answer. Never fails. */
    public Future<Boolean> allEnforce(CellView view) {
        List<Future<Boolean>> answers = view.hosts().stream()
                .filter(host -> view.answering(host).isPresent() || !isGone(host, view))
                .map(host -> view.answering(host)
                        .flatMap(status -> gate.address(status.cell(), host))
                        .map(this::enforces)
                        .orElse(Future.succeededFuture(false)))
                .toList();
        return Future.all(answers)
                .map(all -> !answers.isEmpty() && answers.stream().allMatch(Future::result));
    }

    private static boolean isGone(HostId host, CellView view) {
        return view.record()
                .filter(record -> record.isOut(host)
                        || record.provenOnNewestIncarnation(host).isPresent())
                .isPresent();
    }

    private Future<Boolean> enforces(AgentAddress agent) {
        Asked last = asked.get(agent);
        if (last == null || gate.nowNs() - last.atNs() > SHARED_NS) {
            last = new Asked(
                    gate.nowNs(),
                    gate.calls()
                            .page(agent, "/v1/hook")
                            .map(answer -> answer.body() != null
                                    && Boolean.TRUE.equals(answer.body().getValue("enforces"))));
            asked.put(agent, last);
        }
        return last.enforces();
    }
}
