package io.quorumfence.wire.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.Rung;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bodies that a coordinator posts to an agent. */
public final class AgentRequests {
    public static final int REASON_MAX = 200;
    /** This many grants fit into one body. */
    public static final int BATCH_MAX = 128;

    public static final long HOLD_MAX_MS = 4 * 3_600_000L;

    static final String ID_REGEX = "[!-~]+";
    static final String ID_FORM = "printable ASCII without blanks";

    private AgentRequests() {}

    /** {@code /v1/vms/{vm}/absence}: asks a host to confirm that the VM is not there and to bar its start. */
    @JsonInclude(NON_NULL)
    public record Absence(
            @Size(max = Permit.REQUEST_ID_MAX) @Format(regex = ID_REGEX, expected = ID_FORM) @Nullable
            String requestId,

            @Range(min = 1) @Nullable Long token) {}

    /** {@code /v1/reaction}: switches self-fencing on or off. */
    public record Reaction(boolean on, @Size(max = 64) String by) {}

    /** {@code /v1/hold}: keeps the lease for so long from now. 0 releases the hold. */
    public record Hold(
            @Range(min = 0, max = HOLD_MAX_MS) long forMs,
            @Size(max = REASON_MAX) String by) {}

    /** {@code /v1/permits}. */
    public record Grant(
            @Size(max = Permit.REQUEST_ID_MAX) @Format(regex = ID_REGEX, expected = ID_FORM)
            String requestId,

            VmId vm,
            HostId lastHost,
            HostId destination,
            Basis basis,
            @Range(min = 1, max = 86_400_000) long ttlMs) {}

    /** The evidence that a grant rests on. */
    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "kind",
            visible = true)
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "host-says", value = HostSays.class),
        @JsonSubTypes.Type(name = "claim", value = ProvenClaim.class)
    })
    public sealed interface Basis {}

    /** The last host reported the VM absent. The boot id is required: the counter alone could fit another boot. */
    @JsonIgnoreProperties("token")
    public record HostSays(
            String kind,
            HostId host,
            @Range(min = 1) long counter,
            UUID bootId,

            @Format(regex = "host-says|reborn", expected = "host-says or reborn") @Nullable
            String rung)
            implements Basis {
        public static HostSays of(HostId host, long counter, UUID bootId, Rung rung) {
            return new HostSays("host-says", host, counter, bootId, rung.code());
        }
    }

    /** The record holds a proven fence claim on the last host. */
    @JsonIgnoreProperties({"host", "counter", "bootId", "rung"})
    public record ProvenClaim(String kind, @Range(min = 1) long token) implements Basis {
        public static ProvenClaim of(FenceToken token) {
            return new ProvenClaim("claim", token.value());
        }
    }

    /** {@code /v1/permits/batch}. Each entry is a {@link Grant}, read separately so that a bad one fails alone. */
    public record GrantBatch(@Size(max = BATCH_MAX) List<Map<String, @Nullable Object>> permits) {}

    /** {@code /v1/permits/{permit}/redeem}. */
    public record Redeem(VmId vm) {}

    /** {@code /v1/permits/{permit}/end}. With {@code idle}, the caller knows that no start is in progress. */
    @JsonInclude(NON_NULL)
    public record End(
            @Size(min = 0, max = REASON_MAX) String reason,
            @Nullable Boolean idle) {}

    /** {@code /v1/release}: lets a fenced host take VMs again. */
    public record Release(
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** {@code /v1/hosts/{host}/fence}: ignores the stand-in of a host without an agent. */
    public record Fence(
            HostId host,
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** {@code /v1/hosts/{host}/power/trust}: ends the distrust of that host's fence devices. */
    public record DeviceTrust(
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** {@code /v1/hosts/{host}/confirm-dead}. Both texts must fit into the proof's line of evidence. */
    public record ConfirmDead(
            HostId host,
            @Range(min = 1) long counter,
            UUID bootId,
            @Size(max = 40) String by,
            @Size(max = 120) String why,
            @Nullable Boolean overrideStorm) {}

    /** {@code /v1/vms/{vm}/class}. */
    public record VmClass(
            @JsonProperty("class") @Format(regex = "ignore|protected", expected = "ignore or protected")
            String vmClass,

            @Size(max = Exemption.BY_MAX) String by,
            @Size(max = Exemption.WHY_MAX) String why) {}

    /** {@code /v1/hosts/{host}/siblings}: the hosts to ask first for SSH fencing. */
    public record Siblings(HostId host, @Size(max = 64) List<HostId> siblings) {}

    /** {@code /v1/members/{host}}. With {@code off}, the operator confirms that the host is switched off. */
    @JsonInclude(NON_NULL)
    public record Member(
            @Format(regex = "add|remove", expected = "add or remove")
            String wish,

            @Size(max = 60) String by,
            @Size(max = REASON_MAX) String why,
            @Nullable Boolean off) {}
}
