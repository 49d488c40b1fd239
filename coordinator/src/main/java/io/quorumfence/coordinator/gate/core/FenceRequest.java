package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.FenceAnswer.Gone;
import io.quorumfence.coordinator.gate.core.FenceAnswer.Unproven;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.coordinator.gate.core.Finding.NotYet;
import io.quorumfence.coordinator.gate.core.Verdict.Pending;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import io.quorumfence.model.CellId;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One round of a fence request. Pure. It observes the cell and starts no fencing: the agents fence a silent host
 * whether or not a caller asks.
 *
 * @param progress the id, cell, round and deadlines, in the form that the start gate's checks take
 * @param answer null until the first statuses have been judged
 * @param judgedNs when the answer was found
 * @param needsHost whether the host's agent must now be asked for the VM
 */
public record FenceRequest(
        FenceQuestion question,
        StartRequest progress,
        @Nullable FenceAnswer answer,
        long judgedNs,
        boolean needsHost) {
    public static FenceRequest open(String id, FenceQuestion question, int round, GateState gate, long nowNs) {
        StartQuestion start = question.asStart();
        CellId cell = Placement.cellOf(start, gate.cells()).orElse(null);
        StartRequest progress = StartRequest.opened(
                id, start, cell, round, nowNs + gate.policy().gatherNs(), nowNs);
        FenceRequest fresh = new FenceRequest(question, progress, null, nowNs, false);
        if (cell != null) {
            return fresh;
        }
        Refuse no = Placement.refusal(start, gate.cells());
        return fresh.finding(
                new No(no.reason(), no.text(), List.of(Evidence.of(Evidence.COORDINATOR, question.host(), no.text()))),
                Optional.empty(),
                nowNs);
    }

    /** Judges an open request, once the agents have been polled since it was asked. */
    public FenceRequest judged(GateState gate, long nowNs) {
        CellView view = view(gate, nowNs);
        boolean gathered = nowNs >= progress.askedNs() + gate.policy().gatherNs()
                || view.isGathered(progress.askedNs(), host -> !view.hasAgents(), gate.policy());
        return gathered ? finding(new FenceJudge(gate.policy(), view).judge(this), proof(view), nowNs) : this;
    }

    public FenceRequest hostSaid(HostAnswer said, long nowNs) {
        return new FenceRequest(question, progress.noting(progress.notes().said(said, nowNs)), answer, judgedNs, false);
    }

    /** Whether an ALLOW can be repeated: its claim still covers the host. A host's own report is never repeated. */
    public boolean stillHolds(GateState gate, long nowNs) {
        if (!(answer instanceof Gone gone) || gone.claim() == null) {
            return false;
        }
        CellView view = view(gate, nowNs);
        return proof(view).equals(Optional.of(gone.claim()))
                && new FenceJudge(gate.policy(), view)
                        .outdated(question, gone.claim(), view.record().orElseThrow())
                        .isEmpty();
    }

    /** The answer as of now. */
    public FenceAnswer shown() {
        return answer == null ? new Unproven(progress.shown()) : answer;
    }

    public boolean isOpen() {
        return shown() instanceof Unproven open && open.verdict() instanceof Pending;
    }

    /** The verdict's stable code: the method for ALLOW. */
    public String code() {
        return shown() instanceof Unproven open ? open.verdict().code() : ((Gone) shown()).method();
    }

    private CellView view(GateState gate, long nowNs) {
        return CellView.of(gate.cell(Objects.requireNonNull(progress.cell())).orElseThrow(), gate.policy(), nowNs);
    }

    private Optional<ClaimView> proof(CellView view) {
        return view.record().flatMap(record -> record.provenOnNewestIncarnation(question.host()));
    }

    private FenceRequest finding(Finding found, Optional<ClaimView> proof, long nowNs) {
        if (found instanceof No no) {
            return new FenceRequest(
                    question, progress, new Unproven(new Refuse(no.reason(), no.text(), no.evidence())), nowNs, false);
        }
        if (found instanceof NotYet wait) {
            Pending pending = new Pending(wait.awaited(), wait.text(), wait.deadlineNs(), wait.evidence());
            return new FenceRequest(
                    question, progress.noting(progress.notes().waiting(pending)), new Unproven(pending), nowNs, false);
        }
        if (found instanceof Finding.AskPermit absent) {
            String method = absent.basis() instanceof Basis.HostWord word
                    ? word.rung().code()
                    : proof.map(ClaimView::rung).orElse("proven");
            return new FenceRequest(
                    question, progress, new Gone(method, proof.orElse(null), absent.evidence()), nowNs, false);
        }
        return new FenceRequest(question, progress, answer, judgedNs, true);
    }
}
