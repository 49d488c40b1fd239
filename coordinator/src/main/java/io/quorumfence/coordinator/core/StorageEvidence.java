package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.core.Finding.No;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.model.HostId;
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
            for (AgentStatus.StorageLane lane :
                    view.recent(host).map(AgentStatus::storages).orElse(List.of())) {
                String saw = "storage " + lane.id() + " is " + lane.state()
                        + (lane.detail().isEmpty() ? "" : ": " + lane.detail());
                (lane.state().equals("ok") ? working : failing)
                        .add(new Evidence(host.value(), host, saw, "storage", null));
            }
        }
        return Stream.concat(failing.stream(), working.stream()).toList();
    }
}
