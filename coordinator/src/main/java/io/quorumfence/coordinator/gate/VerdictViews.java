package io.quorumfence.coordinator.gate;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.gate.core.FenceAnswer;
import io.quorumfence.coordinator.gate.core.FenceQuestion;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.protocol.Permit;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.RecordMessage;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The parts of a verdict as the API shows them. Pure; any thread. */
public final class VerdictViews {
    private VerdictViews() {}

    public static List<Observation> evidence(List<Evidence> evidence) {
        return evidence.stream()
                .map(seen -> new Observation(seen.who(), seen.host().value(), seen.saw(), seen.plane(), seen.ageMs()))
                .toList();
    }

    public static StartAnswer.Question question(StartQuestion question) {
        return new StartAnswer.Question(
                question.vm().toString(),
                question.lastHost().value(),
                question.destination().value(),
                question.siblings().stream().map(HostId::value).toList(),
                question.priority(),
                Objects.toString(question.cell(), null));
    }

    /** The verdict as the history keeps it. */
    public static FenceVerdict fence(FenceRequest request) {
        return fence(request, null, null, null);
    }

    /** With the fields that only a caller gets, if {@code hooksEnforce} is given. */
    public static FenceVerdict fence(
            FenceRequest request,
            @Nullable String vmName,
            @Nullable Boolean hooksEnforce,
            @Nullable Long deadlineInMs) {
        FenceQuestion question = request.question();
        Verdict verdict = request.shown() instanceof FenceAnswer.Unproven unproven ? unproven.verdict() : null;
        FenceAnswer.Gone gone = request.shown() instanceof FenceAnswer.Gone proven ? proven : null;
        Reason refused = hooksEnforce != null && verdict instanceof Verdict.Refuse no ? no.reason() : null;
        String proven = question.vm() == null
                ? "the VMs of " + question.host() + " are proven stopped"
                : "VM " + question.vm() + " is proven not to run on " + question.host();
        return new FenceVerdict(
                request.progress().id(),
                request.progress().round(),
                Objects.toString(request.progress().cell(), null),
                question.host().value(),
                Objects.toString(question.vm(), null),
                vmName,
                verdict == null ? "ALLOW" : verdict.word(),
                request.code(),
                verdict == null ? proven : verdict.text(),
                evidence(verdict == null ? Objects.requireNonNull(gone).evidence() : verdict.evidence()),
                request.isOpen()
                        ? null
                        : TimeUnit.NANOSECONDS.toMillis(
                                request.judgedNs() - request.progress().askedNs()),
                gone == null
                        ? null
                        : gone.claim() == null ? "VM_ABSENT" : gone.claim().level(),
                null,
                hooksEnforce,
                deadlineInMs == null || verdict == null ? null : verdict.text(),
                deadlineInMs,
                refused == null ? null : Remedies.filled(refused.wouldChange(), question.host(), List.of()),
                refused == null ? null : Problem.typeOf(refused.code()),
                refused == null ? null : refused.title(),
                refused == null ? null : 409,
                refused == null ? null : refused.code(),
                refused == null ? null : true);
    }

    public static Permit permit(RecordMessage.PermitView permit) {
        return new Permit(
                permit.id(),
                permit.requestId(),
                permit.vm().toString(),
                permit.lastHost().value(),
                permit.destination().value(),
                permit.destinationCounter(),
                permit.stage().name(),
                permit.rung());
    }
}
