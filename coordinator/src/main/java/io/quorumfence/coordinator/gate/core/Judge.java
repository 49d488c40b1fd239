package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentReport.Unreadable;
import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Finding.HasPermit;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.coordinator.gate.core.Finding.NotYet;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Judges one request on one view of its cell. The checks run in this order, the first that objects answers:
 *
 * <pre>
 * hosts known -> siblings, where the cell asks for them
 * -> some agent answers -> every answer readable -> record known -> this request's own permit
 * -> VM not protected
 * -> VM seen elsewhere -> somebody else's permit -> a silent host that may have it -> destination fit -> last host
 * </pre>
 *
 * Whatever is missing or unreadable refuses (I8); only the last check can lead to a permit.
 */
final class Judge {
    private final GatePolicy policy;

    Judge(GatePolicy policy) {
        this.policy = policy;
    }

    Finding judge(StartRequest request, CellView view) {
        Finding found = refusedByRequest(request, view).orElseGet(() -> judgeByRecord(request, view));
        return found instanceof NotYet wait ? bounded(request, view, wait) : found;
    }

    /** No endless PENDING: past its own deadline, or past the longest that any request may wait, it is refused. */
    Finding bounded(StartRequest request, CellView view, NotYet wait) {
        long askedCapNs = request.askedNs() + policy.pendingMaxNs();
        // Who waits for its turn may do so for long, and for its host as well when that is away for a moment.
        long capNs = request.isQueued()
                ? Math.max(
                        askedCapNs,
                        request.notes().queuedNs() + policy.throttle().waitMaxNs())
                : askedCapNs;
        if (view.nowNs() >= Math.min(wait.deadlineNs(), capNs) + view.extraWaitNs(wait.awaited())) {
            boolean isHeld = (wait.awaited() == Awaited.PROOF || wait.awaited() == Awaited.SUSPICION)
                    && view.hold().remainingMs(request.question().lastHost()).isPresent();
            return new No(
                    isHeld ? Reason.FAILOVER_SUSPENDED : wait.awaited().whenOver(),
                    wait.text() + "; the wait has timed out",
                    wait.evidence());
        }
        return new NotYet(wait.awaited(), wait.text(), Math.min(wait.deadlineNs(), capNs), wait.evidence());
    }

    private Optional<Finding> refusedByRequest(StartRequest request, CellView view) {
        return strangers(request.question(), view)
                .or(() -> siblingsMissing(request, view))
                .or(() -> unanswerable(request, view));
    }

    Optional<Finding> unanswerable(StartRequest request, CellView view) {
        return strangers(request.question(), view)
                .or(() -> nobodyAnswers(request, view))
                .or(() -> somebodyIsUnreadable(view));
    }

    /** Objects when the VM may run whatever is proven of its last host. */
    static Optional<Finding> heldElsewhere(StartRequest request, CellView view, RecordMessage record) {
        StartQuestion question = request.question();
        return notProtected(question, record)
                .or(() -> Elsewhere.seen(question, view, record))
                .or(() -> foreignPermit(request, record))
                .or(() -> Elsewhere.possible(question, view, record));
    }

    private Finding judgeByRecord(StartRequest request, CellView view) {
        Optional<RecordMessage> known = view.record();
        if (known.isEmpty()) {
            return StorageEvidence.noRecord(view);
        }
        RecordMessage record = known.get();
        StartQuestion question = request.question();
        return ownPermit(request, record)
                .or(() -> heldElsewhere(request, view, record))
                .or(() -> notHeardYet(request, view, List.of(question.destination())))
                .or(() -> Destination.unfit(request, view, record))
                .orElseGet(() -> {
                    Finding next = new LastHost(policy).judge(request, view, record);
                    return Destination.withoutStorage(request, view, next).orElse(next);
                });
    }

    /** What its host left alone may run on whatever is proven of the host. */
    private static Optional<Finding> notProtected(StartQuestion question, RecordMessage record) {
        return record.exempt(question.vm())
                .map(entry -> new No(
                        Reason.VM_NOT_PROTECTED,
                        "VM " + entry.vm() + " is of class " + entry.vmClass() + ", by " + entry.by() + ": "
                                + entry.why()
                                + (entry.awaited().isEmpty() ? "" : "; waits for hosts " + entry.awaited()),
                        List.of(Evidence.of(
                                Evidence.RECORD,
                                question.lastHost(),
                                "class " + entry.vmClass() + " in record version " + record.version()))));
    }

    private static Optional<Finding> strangers(StartQuestion question, CellView view) {
        List<HostId> named = new ArrayList<>(List.of(question.lastHost(), question.destination()));
        named.addAll(question.siblings());
        Set<HostId> known = view.hosts();
        return named.stream()
                .filter(host -> !known.contains(host))
                .findFirst()
                .map(stranger -> new No(
                        Reason.UNKNOWN_HOST,
                        "host " + stranger + " is not a member of cell " + view.cell(),
                        List.of(Evidence.of(Evidence.COORDINATOR, stranger, "not in the configured cell"))));
    }

    /** Callers that were written for another policy are told so, instead of being answered on less than it asks. */
    private Optional<Finding> siblingsMissing(StartRequest request, CellView view) {
        boolean missing = request.question().siblings().isEmpty()
                && policy.siblingsRequired().contains(view.cell());
        return missing
                ? Optional.of(new No(
                        Reason.SIBLINGS_REQUIRED,
                        "cell " + view.cell() + " has siblings: required, and the request names none",
                        List.of()))
                : Optional.empty();
    }

    private Optional<Finding> nobodyAnswers(StartRequest request, CellView view) {
        if (view.hasAgents() || !view.unreadable().isEmpty()) {
            return Optional.empty();
        }
        return notHeardYet(request, view, view.hosts())
                .or(() -> Optional.of(
                        new No(Reason.NO_AGENTS, "no agent of cell " + view.cell() + " answers", silences(view))));
    }

    /** A coordinator that has just begun waits a little for the agents that it needs, before it calls them silent. */
    private Optional<Finding> notHeardYet(StartRequest request, CellView view, Collection<HostId> needed) {
        long untilNs = request.askedNs() + policy.firstAnswerNs();
        if (view.nowNs() >= untilNs || needed.stream().anyMatch(view::hasHeard)) {
            return Optional.empty();
        }
        HostId first = needed.iterator().next();
        return Optional.of(new NotYet(
                Awaited.AGENTS,
                "the agent of host " + first + " has not answered this coordinator yet: " + view.silence(first),
                untilNs,
                silences(view)));
    }

    /** An agent that speaks another version may know of the VM what this coordinator cannot read (I8). */
    private static Optional<Finding> somebodyIsUnreadable(CellView view) {
        Map<HostId, Unreadable> bad = view.unreadable();
        if (bad.isEmpty()) {
            return Optional.empty();
        }
        List<Evidence> evidence = bad.entrySet().stream()
                .map(entry -> Evidence.of(
                        Evidence.COORDINATOR, entry.getKey(), entry.getValue().why()))
                .toList();
        Map.Entry<HostId, Unreadable> first = bad.entrySet().iterator().next();
        Reason reason = first.getValue().tooOld() ? Reason.AGENT_TOO_OLD : Reason.AMBIGUOUS;
        String text = "the agent of host " + first.getKey() + " sends an answer that cannot be read: "
                + first.getValue().why();
        return Optional.of(new No(reason, text, evidence));
    }

    static List<Evidence> silences(CellView view) {
        return view.hosts().stream()
                .filter(host -> view.answering(host).isEmpty())
                .map(host -> Evidence.of(Evidence.COORDINATOR, host, "agent does not answer: " + view.silence(host)))
                .toList();
    }

    private static Optional<Finding> ownPermit(StartRequest request, RecordMessage record) {
        StartQuestion question = request.question();
        return record.permitOf(request.id(), question.vm()).map(permit -> {
            List<Evidence> evidence = List.of(permitEvidence(permit));
            boolean same = permit.destination().equals(question.destination())
                    && permit.lastHost().equals(question.lastHost());
            if (!same) {
                return new No(Reason.PERMIT_EXISTS, describe(permit) + ", not for this request's hosts", evidence);
            }
            return permit.stage() == PermitStage.ENDED
                    ? new No(Reason.PERMIT_ENDED, describe(permit), evidence)
                    : new HasPermit(permit, evidence);
        });
    }

    /**
     * A permit for the last host itself is how the VM came there; any other one may have started it already, but for
     * one whose host is proven gone since.
     */
    private static Optional<Finding> foreignPermit(StartRequest request, RecordMessage record) {
        StartQuestion question = request.question();
        return record.openPermits(question.vm()).stream()
                .filter(permit -> !permit.destination().equals(question.lastHost()))
                .filter(permit ->
                        record.provenOnNewestIncarnation(permit.destination()).isEmpty())
                .findFirst()
                .map(permit -> new No(
                        Reason.PERMIT_EXISTS,
                        describe(permit) + " (request " + permit.requestId() + ")",
                        List.of(permitEvidence(permit))));
    }

    private static String describe(PermitView permit) {
        return "permit " + permit.id() + " for host " + permit.destination() + " is " + Phrases.words(permit.stage());
    }

    static Evidence permitEvidence(PermitView permit) {
        return Evidence.of(
                Evidence.RECORD,
                permit.destination(),
                "permit " + permit.id() + " is " + Phrases.words(permit.stage()) + ", method " + permit.rung()
                        + ", last host " + permit.lastHost());
    }
}
