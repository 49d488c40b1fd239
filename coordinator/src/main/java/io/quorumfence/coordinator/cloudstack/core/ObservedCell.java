package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.DiskAlerts;
import io.quorumfence.coordinator.gate.core.FenceAnswer;
import io.quorumfence.coordinator.gate.core.FenceQuestion;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The agents' newest statuses at one moment, by which the CloudStack planner tells which hosts are gone or back. */
final class ObservedCell {
    private final CellId cell;
    private final GateState gate;
    private final CellView view;

    ObservedCell(CellId cell, GateState gate, long nowNs) {
        this.cell = cell;
        this.gate = gate;
        view = CellView.of(gate.cell(cell).orElseThrow(), gate.policy(), nowNs);
    }

    /** A removed host keeps its last proof, although its machine may run VMs again outside the cell. */
    List<HostId> hosts() {
        return view.hosts().stream()
                .filter(host ->
                        view.record().filter(record -> record.isOut(host)).isEmpty())
                .toList();
    }

    /** The newest one in the cell record; 0 if none is known. */
    long incarnation(HostId host) {
        return view.incarnation(host);
    }

    /** Grows when a host is proven gone, and stays the same when that host rejoins. */
    long endedIncarnations() {
        return hosts().stream()
                .mapToLong(host -> incarnation(host) - (hasProof(host) ? 0 : 1))
                .sum();
    }

    long nowNs() {
        return view.nowNs();
    }

    boolean hasProof(HostId host) {
        return view.record()
                .flatMap(record -> record.provenOnNewestIncarnation(host))
                .isPresent();
    }

    /** The answer to a fence request for the whole host. Dated back, the request waits for no further poll. */
    FenceAnswer fenceAnswer(HostId host) {
        long askedNs = view.nowNs() - gate.policy().gatherNs();
        return FenceRequest.open("cloudstack", new FenceQuestion(host, null, cell), 1, gate, askedNs)
                .judged(gate, view.nowNs())
                .shown();
    }

    /** Whether a fence request for the whole host is allowed. */
    boolean isGone(HostId host) {
        return hasProof(host) && !(fenceAnswer(host) instanceof FenceAnswer.Unproven);
    }

    /** The VMs in the host's last heartbeats. */
    List<VmId> lastVms(HostId host) {
        return view.viewsOf(host).stream()
                .flatMap(seen -> seen.view().vms().vms().stream())
                .distinct()
                .toList();
    }

    boolean isJoined(HostId host) {
        return !hasProof(host)
                && view.answering(host).filter(AgentStatus::isFit).isPresent();
    }

    boolean isSuspected(HostId host) {
        return view.recent(host).isEmpty()
                && view.viewsOf(host).stream().anyMatch(seen -> seen.view().suspected());
    }

    boolean isInShadowMode() {
        return statuses()
                .anyMatch(status ->
                        status.terms() != null && status.terms().action().equals(SelfFenceAction.SHADOW.word()));
    }

    DiskAlerts disks(HostId host) {
        return view.recent(host).map(DiskAlerts::of).orElse(DiskAlerts.NONE);
    }

    List<HostId> answering() {
        return statuses().map(AgentStatus::host).toList();
    }

    boolean isRunning(VmId vm) {
        return statuses()
                .flatMap(status -> status.own().find(vm).stream())
                .anyMatch(own -> own.state().equals("running"));
    }

    boolean isListed(VmId vm) {
        return statuses().anyMatch(status -> status.own().find(vm).isPresent());
    }

    /** The first host that could start a VM without asking the hook, and why. */
    Optional<String> unguardedHost(Set<HostId> enforcing) {
        for (HostId host : hosts()) {
            if (view.recent(host).isPresent()) {
                if (!enforcing.contains(host)) {
                    return Optional.of(host + " does not report an enforcing hook");
                }
            } else if (!hasProof(host)) {
                return Optional.of(host + " does not answer and is not proven gone");
            }
        }
        return Optional.empty();
    }

    private Stream<AgentStatus> statuses() {
        return hosts().stream().flatMap(host -> view.recent(host).stream());
    }
}
