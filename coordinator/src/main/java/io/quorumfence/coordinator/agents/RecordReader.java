package io.quorumfence.coordinator.agents;

import static java.util.Objects.requireNonNullElse;

import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.ClaimView;
import io.quorumfence.coordinator.core.status.RecordView.Exempt;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.core.status.RecordView.RecordHost;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.PermitFields;
import io.quorumfence.wire.api.RecordMessage;
import java.util.List;

/** Reads the cell record out of a status, and a permit out of an answer. Pure; any thread. */
final class RecordReader {
    private RecordReader() {}

    static List<PermitView> permits(List<RecordMessage.PermitRow> rows) {
        return rows.stream().map(RecordReader::permit).toList();
    }

    static RecordView read(RecordMessage record, List<PermitView> permits) {
        List<RecordMessage.ExemptionRow> exemptions = requireNonNullElse(record.exemptions(), List.of());
        return new RecordView(
                record.version(),
                record.members(),
                record.hosts().stream()
                        .map(host -> new RecordHost(host.host(), host.counter(), host.bootId(), host.gone()))
                        .toList(),
                record.claims().stream().map(RecordReader::claim).toList(),
                permits,
                exemptions.stream().map(RecordReader::exempt).toList(),
                requireNonNullElse(record.removed(), List.of()),
                requireNonNullElse(record.expected(), List.of()));
    }

    private static Exempt exempt(RecordMessage.ExemptionRow row) {
        List<String> awaited = row.awaited().stream().map(HostId::value).toList();
        return new Exempt(row.vm(), row.vmClass(), row.by(), row.why(), awaited);
    }

    private static ClaimView claim(RecordMessage.ClaimRow row) {
        return new ClaimView(
                new FenceToken(row.token()),
                row.suspect(),
                row.counter(),
                row.claimer(),
                row.stage(),
                row.rung(),
                row.level(),
                requireNonNullElse(row.evidence(), ""));
    }

    static PermitView permit(PermitFields permit) {
        return new PermitView(
                permit.id(),
                permit.requestId(),
                permit.vm(),
                permit.lastHost(),
                permit.destination(),
                permit.destinationCounter(),
                permit.stage(),
                permit.rung());
    }
}
