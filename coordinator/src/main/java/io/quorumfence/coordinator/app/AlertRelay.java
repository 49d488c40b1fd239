package io.quorumfence.coordinator.app;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has one agent per cell deliver alerts that only a coordinator can raise, so that they reach operators like the
 * agents' own: two writers, failing jobs, and VMs down under CloudStack. Runs on the gate's loop.
 */
final class AlertRelay {
    private static final Logger LOG = LoggerFactory.getLogger(AlertRelay.class);
    private static final long PERIOD_MS = 1_000;
    private static final long CALL_MS = 2_000;

    private final GateLoop gate;
    private final AgentCalls calls;
    private final CellPictures pictures;
    private final Set<CellId> busy = new HashSet<>();

    AlertRelay(GateLoop gate, AgentCalls calls, CellPictures pictures) {
        this.gate = gate;
        this.calls = calls;
        this.pictures = pictures;
    }

    void start(Vertx vertx) {
        vertx.setPeriodic(
                PERIOD_MS,
                timer -> gate.state()
                        .cells()
                        .keySet()
                        .forEach(cell -> pictures.latest(cell).ifPresent(picture -> relay(cell, picture))));
    }

    /** Without the reasons: they change, and each new text would be delivered as a new alert. */
    private static Optional<RecoveryCalls.Notice> downInCloud(CellPicture picture) {
        List<String> names = picture.vms().values().stream()
                .filter(vm -> vm.state() == VmState.DOWN)
                .filter(vm ->
                        RecoveryRefusal.CLOUD_WAITING.is(vm.code()) || RecoveryRefusal.CLOUD_START_FAILED.is(vm.code()))
                .map(VmCondition::name)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new RecoveryCalls.Notice(
                        AlertCode.RECOVERY_BLOCKED.code(),
                        "CloudStack has not restarted " + Phrases.some(names) + "; qf status shows why"));
    }

    /** All coordinators try the agents in one order, so that an alert is delivered once. */
    private void relay(CellId cell, CellPicture picture) {
        RecoveryCalls.Alerts body = new RecoveryCalls.Alerts(Stream.concat(
                        picture.status().alerts().stream()
                                .filter(alert -> (AlertCode.TWO_WRITERS.is(alert.code())
                                                || AlertCode.JOB_FAILING.is(alert.code()))
                                        && alert.raisedBy().isEmpty())
                                .map(alert -> new RecoveryCalls.Notice(
                                        alert.code(), Phrases.joined(alert.text(), alert.nextStep()))),
                        downInCloud(picture).stream())
                .toList());
        if (body.alerts().isEmpty() || !busy.add(cell)) {
            return;
        }
        Future<RecoveryCalls.Receipt> taken = Future.failedFuture("no agent answers");
        for (AgentAddress agent : picture.view().hosts().stream()
                .sorted()
                .filter(host -> picture.view().recent(host).isPresent())
                .flatMap(host -> gate.address(cell, host).stream())
                .toList()) {
            taken = taken.recover(cause -> calls.post(agent, RecoveryCalls.RAISE, body, CALL_MS));
        }
        taken.onFailure(cause -> LOG.debug("no agent of {} takes the alert: {}", cell, cause.getMessage()))
                .onComplete(result -> busy.remove(cell));
    }
}
