package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.live.CellChanges;
import io.quorumfence.coordinator.view.Live;
import io.quorumfence.model.HostId;
import java.util.Optional;

/** A host for the live page, small enough to send every second for 64 hosts. */
final class LiveHosts {
    private LiveHosts() {}

    static Live.HostLease of(HostId host, CellView view, CellChanges changes) {
        Optional<AgentStatus> own = view.answering(host);
        Optional<HostTerms> terms = own.map(AgentStatus::terms);
        return new Live.HostLease(
                host.value(),
                HostViews.state(view.assessment(host)),
                own.isPresent(),
                changes.isDown(host),
                HostViews.incarnation(host, view).orElse(null),
                terms.map(HostTerms::action).orElse(null),
                terms.map(HostTerms::armed).orElse(false),
                terms.map(HostTerms::selfMs).orElse(null),
                own.map(status -> status.lease().remainingMs()).orElse(null),
                own.stream()
                        .flatMap(CellChanges::ownAlerts)
                        .map(AgentStatus.Alert::code)
                        .toList());
    }
}
