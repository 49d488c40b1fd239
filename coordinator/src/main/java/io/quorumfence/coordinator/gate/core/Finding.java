package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.List;

/** The result of judging a request once: a verdict, or the question that the gate must ask an agent next. */
sealed interface Finding {

    /** The answer is no. */
    record No(Reason reason, String text, List<Evidence> evidence) implements Finding {}

    /** Wait until the deadline. */
    record NotYet(Awaited awaited, String text, long deadlineNs, List<Evidence> evidence) implements Finding {}

    /** The record already holds this request's permit. */
    record HasPermit(PermitView permit, List<Evidence> evidence) implements Finding {}

    /** Ask the last host itself whether the VM is there. */
    record AskHost(HostId host, List<Evidence> evidence) implements Finding {}

    /** Have the permit decided, by the first of these agents that can. */
    record AskPermit(Basis basis, List<HostId> agents, List<Evidence> evidence) implements Finding {}
}
