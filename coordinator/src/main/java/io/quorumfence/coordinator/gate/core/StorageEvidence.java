package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The state of each storage as each agent reports it: the evidence of a {@code no-record} refusal. */
final class StorageEvidence {
    private StorageEvidence() {}

    static No noRecord(CellView view) {
        List<Evidence> evidence = new ArrayList<>(of(view));
        String first = evidence.stream()
                .findFirst()
                .map(seen -> "; on host " + seen.host() + ", " + seen.saw())
                .orElse("");
        evidence.addAll(Judge.silences(view));
        return new No(Reason.NO_RECORD, "agents answer, but none of them has read the cell record" + first, evidence);
    }

    /** Failing storages come first, because an answer shows only the start of a long list. */
    static List<Evidence> of(CellView view) {
        List<Evidence> failing = new ArrayList<>();
        List<Evidence> working = new ArrayList<>();
        for (HostId host : view.hosts()) {
            for (StatusMessage.Storage worker :
                    view.recent(host).map(AgentStatus::storages).orElse(List.of())) {
                String saw = "storage " + worker.id() + " is " + worker.state()
                        + (worker.detail().isEmpty() ? "" : ": " + worker.detail());
                (worker.state().equals("ok") ? working : failing)
                        .add(new Evidence(host.value(), host, saw, "storage", null));
            }
        }
        return Stream.concat(failing.stream(), working.stream()).toList();
    }
}
