package io.quorumfence.coordinator.gate.core;

import static io.quorumfence.coordinator.gate.core.Evidence.RECORD;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.RecordMessage.RecordHost;
import java.util.List;
import java.util.Optional;

/** Whether the destination can take a VM: joined, with a live lease, reachable, not claimed, behind no boot barrier. */
final class Destination {
    private Destination() {}

    static Optional<Finding> unfit(StartRequest request, CellView view, RecordMessage record) {
        HostId host = request.question().destination();
        // Once the request is pending, one lost poll of the destination must not end it.
        Optional<AgentStatus> status = request.notes().pending() == null ? view.answering(host) : view.recent(host);
        if (status.isEmpty()) {
            return no(host, "its agent does not answer: " + view.silence(host), Evidence.COORDINATOR);
        }
        return unfitByItsWord(host, status.get()).or(() -> unfitByRecord(host, status.get(), record));
    }

    /**
     * Refuses a destination that has lost its quorum storages or the VM's disk. Storage often returns, so a request
     * that waits is refused only when its permit is due, and not once the permit may have been written.
     *
     * @param next what follows from the last host
     */
    static Optional<Finding> withoutStorage(StartRequest request, CellView view, Finding next) {
        Verdict.Pending pending = request.notes().pending();
        boolean isDue = pending == null
                ? !(next instanceof No)
                : next instanceof Finding.AskPermit && pending.awaited() != Awaited.PERMIT;
        if (!isDue) {
            return Optional.empty();
        }
        HostId host = request.question().destination();
        if (view.writerInsteadOf(host).isPresent()) {
            return no(host, "it has lost the storage majority", host.value());
        }
        return view.recent(host)
                .filter(status ->
                        status.vmsWithoutStorage().contains(request.question().vm()))
                .flatMap(status -> no(host, "it has stopped this VM because its disk fails there", host.value()));
    }

    private static Optional<Finding> unfitByItsWord(HostId host, AgentStatus status) {
        if (status.phase() != AgentPhase.JOINED) {
            return no(
                    host,
                    status.phase().isArriving()
                            ? "it has not joined yet"
                            : "it has lost its lease and is fencing itself",
                    host.value());
        }
        if (!status.lease().live()) {
            return no(host, "it has no lease", host.value());
        }
        if (status.keeper().latched()) {
            return no(host, "it has lost its lease and is fencing itself", host.value());
        }
        if (status.alerts().stream().anyMatch(alert -> AlertCode.RELEASE_AWAITED.is(alert.code()))) {
            return no(
                    host,
                    "it was fenced and waits for an operator: qf host release " + host + " --why TEXT",
                    host.value());
        }
        return Optional.empty();
    }

    private static Optional<Finding> unfitByRecord(HostId host, AgentStatus status, RecordMessage record) {
        Optional<RecordHost> entry = record.host(host);
        if (entry.isEmpty() || entry.get().gone() || entry.get().counter() != status.counter()) {
            String shown = entry.map(
                            known -> "incarnation " + known.counter() + (known.gone() ? ", which has ended" : ""))
                    .orElse("none");
            return no(
                    host,
                    "its incarnation " + status.counter() + " has not joined: the cell record shows " + shown,
                    RECORD);
        }
        for (ClaimView claim : record.claims()) {
            boolean stands = claim.stage().isOpen() || claim.stage() == ClaimStage.PROVEN;
            if (claim.suspect().equals(host) && stands && claim.counter() >= status.counter()) {
                return no(host, "fence claim " + claim.token() + " on it is " + Phrases.words(claim.stage()), RECORD);
            }
        }
        return record.openClaims(host).stream()
                .findFirst()
                .map(claim -> new No(
                        Reason.BOOT_BARRIER,
                        "fence claim " + claim.token() + " on incarnation " + claim.counter() + " of host " + host
                                + " is still open",
                        List.of(Evidence.of(RECORD, host, "claim " + claim.token() + " is open"))));
    }

    private static Optional<Finding> no(HostId host, String why, String who) {
        return Optional.of(new No(
                Reason.DESTINATION_UNFIT, "destination " + host + ": " + why, List.of(Evidence.of(who, host, why))));
    }
}
