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
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cell record as one agent reports it: the members, their incarnations, the fence claims and the permits. The
 * coordinator does not read the storages, so this is all that it knows of the record.
 *
 * <p>It is a decided version, but perhaps not the newest. Acting on an old one is safe, because only an agent grants a
 * permit, and it checks the request against the record itself.
 *
 * @param removed members that were taken out, or are on their way
 * @param expected members that have yet to join for the first time
 */
public record RecordMessage(
        long version,
        @Nullable Integer membership,
        @Nullable Long epoch,
        List<HostId> members,
        @OrEmpty List<HostId> removed,
        @OrEmpty List<HostId> expected,
        List<RecordHost> hosts,
        List<ClaimView> claims,
        @OrEmpty List<Exempt> exemptions,
        List<PermitView> permits) {
    public RecordMessage {
        members = List.copyOf(members);
        hosts = List.copyOf(hosts);
        claims = List.copyOf(claims);
        permits = List.copyOf(permits);
        exemptions = List.copyOf(exemptions);
        removed = List.copyOf(removed);
        expected = List.copyOf(expected);
    }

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
                        .map(RecordHost::of)
                        .toList(),
                record.claims().stream().map(ClaimView::of).toList(),
                record.exemptions().stream()
                        .map(entry -> Exempt.of(entry, record))
                        .toList(),
                record.permits().stream().map(PermitView::of).toList());
    }

    public RecordMessage withPermits(List<PermitView> all) {
        return new RecordMessage(
                version, membership, epoch, members, removed, expected, hosts, claims, exemptions, all);
    }

    /** Whether the host was taken out of the cell for good: it is in no count, and nothing is expected of it. */
    public boolean isOut(HostId host) {
        return removed.contains(host)
                && host(host).filter(entry -> !entry.gone()).isEmpty();
    }

    /** Whether the permit is open, and the incarnation that it was given to may still run its VM. */
    public boolean binds(PermitView permit) {
        return permit.stage() != PermitStage.ENDED
                && provenOnNewestIncarnation(permit.destination()).isEmpty()
                && host(permit.destination())
                        .filter(host -> host.counter() == permit.destinationCounter())
                        .isPresent();
    }

    /** Why nobody gets a permit for the VM; empty when it is protected. */
    public Optional<Exempt> exempt(VmId vm) {
        return exemptions.stream().filter(entry -> entry.vm().equals(vm)).findFirst();
    }

    /** The newest incarnation of a host that joined. */
    public Optional<RecordHost> host(HostId host) {
        return hosts.stream().filter(entry -> entry.host().equals(host)).findFirst();
    }

    /** The fence claim that proves the newest incarnation of the host over. */
    public Optional<ClaimView> provenOnNewestIncarnation(HostId host) {
        return host(host)
                .flatMap(entry -> claims.stream()
                        .filter(claim -> claim.stage() == ClaimStage.PROVEN
                                && claim.suspect().equals(host)
                                && claim.counter() == entry.counter())
                        .findFirst());
    }

    /** Fence claims on any incarnation of the host that are not closed. */
    public List<ClaimView> openClaims(HostId host) {
        return claims.stream()
                .filter(claim -> claim.stage().isOpen() && claim.suspect().equals(host))
                .toList();
    }

    public List<PermitView> openPermits(VmId vm) {
        return permits.stream()
                .filter(permit ->
                        permit.stage() != PermitStage.ENDED && permit.vm().equals(vm))
                .toList();
    }

    /** The permit that an earlier ask of the same request was given, in whatever stage. */
    public Optional<PermitView> permitOf(String requestId, VmId vm) {
        return permits.stream()
                .filter(permit ->
                        permit.requestId().equals(requestId) && permit.vm().equals(vm))
                .findFirst();
    }

    /**
     * Whether a permit that was once given has ended. Only ended ones are dropped from the record, the oldest first:
     * one that is missing while a later one is there has been dropped.
     */
    public boolean hasEnded(PermitView given) {
        return permits.stream()
                .filter(permit -> permit.id() == given.id())
                .findFirst()
                .map(permit -> permit.stage() == PermitStage.ENDED)
                .orElseGet(() -> permits.stream().anyMatch(permit -> permit.id() > given.id()));
    }

    /** A host's newest incarnation. */
    public record RecordHost(
            HostId host, long counter, @Nullable UUID bootId, boolean gone) {
        static RecordHost of(HostEntry entry) {
            Incarnation newest = entry.incarnation();
            return new RecordHost(entry.host(), newest.counter(), newest.bootId(), entry.gone());
        }
    }

    /** A fence claim. The last three fields are null until it is proven. */
    public record ClaimView(
            @Range(min = 1) FenceToken token,
            HostId suspect,
            long counter,
            @Nullable UUID bootId,
            @Nullable HostId claimer,
            ClaimStage stage,
            @Nullable String rung,
            @Nullable String level,
            @Nullable String evidence) {
        static ClaimView of(Claim claim) {
            return new ClaimView(
                    claim.token(),
                    claim.suspect(),
                    claim.incarnation().counter(),
                    claim.incarnation().bootId(),
                    claim.claimer(),
                    claim.stage(),
                    claim.proof().map(proof -> proof.rung().code()).orElse(null),
                    claim.proof().map(proof -> proof.level().name()).orElse(null),
                    claim.proof().map(Proof::evidence).orElse(null));
        }

        /** Empty until it is proven. */
        public String evidenceText() {
            return evidence == null ? "" : evidence;
        }
    }

    /** A VM that is not protected. */
    public record Exempt(
            VmId vm,
            @JsonProperty("class") String vmClass,
            @Nullable Long id,
            String by,
            String why,
            List<HostId> awaited) {
        static Exempt of(Exemption entry, CellRecord record) {
            return new Exempt(
                    entry.vm(),
                    entry.leaving() ? "leaving" : "ignore",
                    entry.id(),
                    entry.by(),
                    entry.why(),
                    entry.leaving() ? record.awaitedFor(entry) : List.of());
        }
    }

    /** One permit of the record. */
    public record PermitView(
            long id,
            String requestId,
            VmId vm,
            HostId lastHost,
            HostId destination,
            long destinationCounter,
            PermitStage stage,
            String rung,
            @Nullable Long claim,
            @Nullable Long ttlMs) {
        public static PermitView of(Permit permit) {
            return new PermitView(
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
