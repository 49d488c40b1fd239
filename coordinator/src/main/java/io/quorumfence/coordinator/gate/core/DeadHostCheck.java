package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.quorumfence.wire.api.RecordMessage;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an operator's confirmation that a host is dead if anything that the coordinator sees contradicts it. The
 * agents check again, each for itself.
 */
public final class DeadHostCheck {
    private DeadHostCheck() {}

    /** Why the confirmation is refused. */
    public record Objection(RefusalCode code, String detail) {}

    /** The counter and boot id name the incarnation that the operator has checked. */
    public static Optional<Objection> objection(HostId host, long counter, UUID bootId, CellView view) {
        if (!view.hasAgents()) {
            return no(ApiRefusal.NO_AGENTS, "no agent of the cell answers, so none can accept the confirmation");
        }
        HostAssessment assessed = view.assessment(host);
        if (assessed.answers()) {
            return no(CellRefusal.HOST_SEEN, "the agent of " + host + " answers, so the host is not dead");
        }
        Optional<RecordMessage.RecordHost> newest = view.record().flatMap(record -> record.host(host));
        if (newest.isEmpty()) {
            return no(ApiRefusal.UNKNOWN_HOST, host + " has never joined the cell");
        }
        if (newest.get().counter() != counter || !bootId.equals(newest.get().bootId())) {
            return no(
                    CellRefusal.STALE_INCARNATION,
                    host + " has rejoined since you checked it (incarnation "
                            + newest.get().counter() + ", not " + counter + "); check it again");
        }
        if (assessed.proof().isPresent()) {
            return no(CellRefusal.ALREADY_PROVEN, host + " is already fenced");
        }
        return assessed.views().stream()
                .filter(seen -> seesIt(seen.view()))
                .findFirst()
                .flatMap(seen -> no(
                        CellRefusal.HOST_SEEN,
                        seen.observer() + " still sees " + host + " (on storage: "
                                + ago(seen.view().storageAgeMs()) + ", on the network: "
                                + ago(seen.view().networkAgeMs()) + ")"));
    }

    /** A peer that is blind suspects no host, however long ago it saw it. That is no sign of life. */
    private static boolean seesIt(HostView view) {
        Long afterMs = view.suspectAfterMs();
        return !view.suspected()
                && Stream.of(view.storageAgeMs(), view.networkAgeMs())
                        .anyMatch(ageMs -> ageMs != null && (afterMs == null || ageMs < afterMs));
    }

    private static String ago(@Nullable Long ageMs) {
        return ageMs == null ? "never" : ageMs + " ms ago";
    }

    private static Optional<Objection> no(RefusalCode code, String detail) {
        return Optional.of(new Objection(code, detail));
    }
}
