package io.quorumfence.coordinator.gate;

import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Stage.Closed;
import io.quorumfence.coordinator.gate.core.StartRequest;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Requests whose caller last read PENDING. Repeating a refused request starts a new round, so without this a caller
 * that polls would miss every refusal that falls between two of its calls. Belongs to the gate's loop.
 */
final class UnreadRefusals {
    private final Set<String> toldPending = new LinkedHashSet<>();
    private final int max;

    UnreadRefusals(int max) {
        this.max = max;
    }

    void delivered(StartRequest request) {
        toldPending.remove(request.id());
        if (!request.isClosed()) {
            toldPending.add(request.id());
        }
        if (toldPending.size() > max) {
            toldPending.remove(toldPending.iterator().next());
        }
    }

    /** Whether repeating the question is answered with the refusal that the request already has. */
    boolean isOwed(StartRequest request, StartQuestion question, long nowNs) {
        return toldPending.contains(request.id())
                && request.question().equals(question)
                && request.stage() instanceof Closed closed
                && closed.verdict() instanceof Refuse
                && nowNs - (request.askedNs() + closed.tookNs()) <= GatePolicy.UNREAD_REFUSAL_NS;
    }
}
