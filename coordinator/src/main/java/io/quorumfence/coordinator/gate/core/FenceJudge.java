package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.coordinator.gate.core.Finding.NotYet;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import java.util.List;
import java.util.Optional;

/**
 * Judges a fence request with the start gate's checks, less those of the destination. Where the start gate would ask
 * for a permit, the answer is ALLOW. No record change confirms that answer, so this class checks that the proof is
 * current.
 */
final class FenceJudge {
    private final GatePolicy policy;
    private final CellView view;

    FenceJudge(GatePolicy policy, CellView view) {
        this.policy = policy;
        this.view = view;
    }

    Finding judge(FenceRequest request) {
        Judge judge = new Judge(policy);
        Finding found = judge.unanswerable(request.progress(), view)
                .or(() -> view.record().map(record -> byRecord(request, record)))
                .orElseGet(() -> StorageEvidence.noRecord(view));
        return found instanceof NotYet wait ? judge.bounded(request.progress(), view, wait) : found;
    }

    private Finding byRecord(FenceRequest request, RecordMessage record) {
        FenceQuestion question = request.question();
        HostId host = question.host();
        Optional<ClaimView> proof = record.provenOnNewestIncarnation(host);
        if (question.vm() == null && proof.isEmpty()) {
            return view.answering(host).isPresent()
                    ? no(Reason.HOST_ALIVE, Evidence.COORDINATOR, host, "its agent answers")
                    : new SilentHost(policy).judge(request.progress(), view, record);
        }
        return proof.flatMap(claim -> outdated(question, claim, record))
                .or(() -> question.vm() == null
                        ? Optional.empty()
                        : Judge.heldElsewhere(request.progress(), view, record))
                .orElseGet(() -> new LastHost(policy).judge(request.progress(), view, record));
    }

    /** Why a proven claim does not answer the question now. */
    Optional<Finding> outdated(FenceQuestion question, ClaimView claim, RecordMessage record) {
        return returned(question, claim).or(this::unwatched).or(() -> uncovered(question, claim, record));
    }

    private Optional<Finding> returned(FenceQuestion question, ClaimView claim) {
        HostId host = question.host();
        Optional<AgentStatus> own = view.answering(host);
        if (own.isPresent() && (own.get().counter() != claim.counter() || isWholeHost(claim))) {
            return Optional.of(no(Reason.HOST_ALIVE, Evidence.COORDINATOR, host, "its agent answers again"));
        }
        return own.stream()
                .flatMap(status -> status.own().vms().stream())
                .filter(listed -> question.vm() == null || listed.vm().equals(question.vm()))
                .map(listed -> no(Reason.HOST_ALIVE, host.value(), host, "it lists VM " + listed.vm()))
                .findFirst()
                .or(() -> view.viewsOf(host).stream()
                        .filter(seen -> seen.view().counter() > claim.counter() && mayHaveJoined(seen.view()))
                        .map(seen -> no(
                                Reason.HOST_ALIVE,
                                seen.observer().value(),
                                host,
                                "a later incarnation wrote a heartbeat"))
                        .findFirst());
    }

    /** An incarnation that died before it joined ran no VM, and no later proof will ever cover it. */
    private static boolean mayHaveJoined(HostView seen) {
        return seen.phase() == null || !seen.phase().isArriving();
    }

    /** Agents without storage keep showing an old record, and would not notice that the host has joined again. */
    private Optional<Finding> unwatched() {
        return view.hosts().stream().flatMap(host -> view.recent(host).stream()).anyMatch(view::readsStorage)
                ? Optional.empty()
                : Optional.of(new No(
                        Reason.NO_RECORD,
                        "no agent reads a storage majority, so the proof may be outdated",
                        StorageEvidence.of(view)));
    }

    /** Stopping a host's protected VMs leaves those of class ignore running, and a cloud would restart them too. */
    private Optional<Finding> uncovered(FenceQuestion question, ClaimView claim, RecordMessage record) {
        HostId host = question.host();
        return record.exemptions().stream()
                .map(RecordMessage.Exempt::vm)
                .filter(vm -> question.vm() == null && !isWholeHost(claim) && mayHave(host, vm))
                .map(vm -> no(
                        Reason.VM_NOT_PROTECTED,
                        Evidence.RECORD,
                        host,
                        "the proof does not cover VM " + vm + " of class ignore, which may still run there"))
                .findFirst();
    }

    private boolean mayHave(HostId host, VmId vm) {
        List<ObserverView> views = view.viewsOf(host);
        return views.isEmpty()
                || views.stream().map(seen -> seen.view().vms()).anyMatch(list -> !list.complete() || list.names(vm));
    }

    private static boolean isWholeHost(ClaimView claim) {
        return ProofLevel.HOST_GONE.name().equals(claim.level());
    }

    private static Finding no(Reason reason, String who, HostId host, String why) {
        return new No(reason, "host " + host + ": " + why, List.of(Evidence.of(who, host, why)));
    }
}
