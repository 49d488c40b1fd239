package io.quorumfence.wire.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cell record inside a {@link StatusMessage}.
 *
 * @param removed members that have left or are leaving
 * @param expected members that have yet to join for the first time
 */
public record RecordMessage(
        long version,
        @Nullable Integer membership,
        @Nullable Long epoch,
        List<HostId> members,
        @Nullable List<HostId> removed,
        @Nullable List<HostId> expected,
        List<HostRow> hosts,
        List<ClaimRow> claims,
        @Nullable List<ExemptionRow> exemptions,
        List<PermitRow> permits) {
    public static RecordMessage of(CellRecord record) {
        return new RecordMessage(
                record.version(),
                record.membership(),
                record.epoch(),
                record.members(),
                List.copyOf(record.retired()),
                record.members().stream()
                        .filter(host ->
                                record.isNewcomer(host) && !record.retired().contains(host))
                        .toList(),
                record.members().stream()
                        .flatMap(host -> record.host(host).stream())
                        .map(HostRow::of)
                        .toList(),
                record.claims().stream().map(ClaimRow::of).toList(),
                record.exemptions().stream()
                        .map(entry -> ExemptionRow.of(entry, record))
                        .toList(),
                record.permits().stream().map(PermitRow::of).toList());
    }

    /** A host's newest incarnation. */
    public record HostRow(
            HostId host, long counter, @Nullable UUID bootId, boolean gone) {
        static HostRow of(HostEntry entry) {
            Incarnation newest = entry.incarnation();
            return new HostRow(entry.host(), newest.counter(), newest.bootId(), entry.gone());
        }
    }

    /** A fence claim. The last three fields are null until it is proven. */
    public record ClaimRow(
            @Range(min = 1) long token,
            HostId suspect,
            long counter,
            @Nullable UUID bootId,
            @Nullable HostId claimer,
            ClaimStage stage,
            @Nullable String rung,
            @Nullable String level,
            @Nullable String evidence) {
        static ClaimRow of(Claim claim) {
            return new ClaimRow(
                    claim.token().value(),
                    claim.suspect(),
                    claim.incarnation().counter(),
                    claim.incarnation().bootId(),
                    claim.claimer(),
                    claim.stage(),
                    claim.proof().map(proof -> proof.rung().code()).orElse(null),
                    claim.proof().map(proof -> proof.level().name()).orElse(null),
                    claim.proof().map(Proof::evidence).orElse(null));
        }
    }

    /** A VM that is not protected. */
    public record ExemptionRow(
            VmId vm,
            @JsonProperty("class") String vmClass,
            @Nullable Long id,
            String by,
            String why,
            List<HostId> awaited) {
        static ExemptionRow of(Exemption entry, CellRecord record) {
            return new ExemptionRow(
                    entry.vm(),
                    entry.leaving() ? "leaving" : "ignore",
                    entry.id(),
                    entry.by(),
                    entry.why(),
                    entry.leaving() ? record.awaitedFor(entry) : List.of());
        }
    }

    public record PermitRow(
            long id,
            String requestId,
            VmId vm,
            HostId lastHost,
            HostId destination,
            long destinationCounter,
            PermitStage stage,
            String rung,
            @Nullable Long claim,
            @Nullable Long ttlMs)
            implements PermitFields {
        static PermitRow of(Permit permit) {
            return new PermitRow(
                    permit.id(),
                    permit.requestId(),
                    permit.vm(),
                    permit.lastHost(),
                    permit.destination(),
                    permit.destinationIncarnation().counter(),
                    permit.stage(),
                    permit.rung().code(),
                    permit.claim().map(FenceToken::value).orElse(null),
                    permit.ttlMs());
        }
    }
}
