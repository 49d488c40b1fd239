package io.quorumfence.wire.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The calls that an agent's fencing core answers, and the bodies that a coordinator posts with them. */
public final class AgentRequests {
    public static final AgentEndpoint<Reaction, AgentResponses.Reaction> REACTION =
            AgentEndpoint.of("/v1/reaction", Reaction.class, AgentResponses.Reaction.class);
    public static final AgentEndpoint<Hold, AgentResponses.Hold> HOLD =
            AgentEndpoint.of("/v1/hold", Hold.class, AgentResponses.Hold.class);
    public static final AgentEndpoint<Absence, AgentResponses.Absence> ABSENCE =
            AgentEndpoint.of("/v1/vms/:vm/absence", Absence.class, AgentResponses.Absence.class);
    public static final AgentEndpoint<Grant, AgentResponses.Decided> GRANT = AgentEndpoint.of(
                    "/v1/permits", Grant.class, AgentResponses.Decided.class)
            .withStatus(201);
    public static final AgentEndpoint<GrantBatch, AgentResponses.Batch> GRANT_BATCH =
            AgentEndpoint.of("/v1/permits/batch", GrantBatch.class, AgentResponses.Batch.class);
    public static final AgentEndpoint<Redeem, AgentResponses.Decided> REDEEM =
            AgentEndpoint.of("/v1/permits/:permit/redeem", Redeem.class, AgentResponses.Decided.class);
    public static final AgentEndpoint<End, AgentResponses.Decided> END =
            AgentEndpoint.of("/v1/permits/:permit/end", End.class, AgentResponses.Decided.class);
    public static final AgentEndpoint<Release, AgentResponses.Released> RELEASE =
            AgentEndpoint.of("/v1/release", Release.class, AgentResponses.Released.class);
    public static final AgentEndpoint<ConfirmDead, AgentResponses.Confirmed> CONFIRM_DEAD = AgentEndpoint.of(
                    "/v1/hosts/:host/confirm-dead", ConfirmDead.class, AgentResponses.Confirmed.class)
            .withStatus(202);
    public static final AgentEndpoint<Fence, AgentResponses.Confirmed> FENCE = AgentEndpoint.of(
                    "/v1/hosts/:host/fence", Fence.class, AgentResponses.Confirmed.class)
            .withStatus(202);
    public static final AgentEndpoint<DeviceTrust, AgentResponses.DeviceTrust> DEVICE_TRUST =
            AgentEndpoint.of("/v1/hosts/:host/power/trust", DeviceTrust.class, AgentResponses.DeviceTrust.class);
    public static final AgentEndpoint<VmClass, AgentResponses.VmClass> VM_CLASS =
            AgentEndpoint.of("/v1/vms/:vm/class", VmClass.class, AgentResponses.VmClass.class);
    public static final AgentEndpoint<Siblings, AgentResponses.Siblings> SIBLINGS =
            AgentEndpoint.of("/v1/hosts/:host/siblings", Siblings.class, AgentResponses.Siblings.class);
    public static final AgentEndpoint<Member, AgentResponses.Member> MEMBER =
            AgentEndpoint.of("/v1/members/:host", Member.class, AgentResponses.Member.class);

    public static final int REASON_MAX = 200;
    /** This many grants fit into one body. */
    public static final int BATCH_MAX = 128;

    public static final long HOLD_MAX_MS = 4 * 3_600_000L;

    static final String ID_REGEX = "[!-~]+";
    static final String ID_FORM = "printable ASCII without blanks";

    private AgentRequests() {}

    /** Asks a host to confirm that the VM is not there and to bar its start. */
    @JsonInclude(NON_NULL)
    public record Absence(
            @Size(max = Permit.REQUEST_ID_MAX) @Format(regex = ID_REGEX, expected = ID_FORM) @Nullable
            String requestId,

            @Range(min = 1) @Nullable Long token) {}

    /** Switches self-fencing on or off. */
    public record Reaction(boolean on, @Size(max = 64) String by) {}

    /** Keeps the lease for so long from now. 0 releases the hold. */
    public record Hold(
            @Range(min = 0, max = HOLD_MAX_MS) long forMs,
            @Size(max = REASON_MAX) String by) {}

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
        public static HostSays of(HostId host, long counter, UUID bootId, FencingMethod method) {
            return new HostSays("host-says", host, counter, bootId, method.code());
        }
    }

    /** The record holds a proven fence claim on the last host. */
    @JsonIgnoreProperties({"host", "counter", "bootId", "rung"})
    public record ProvenClaim(String kind, @Range(min = 1) long token) implements Basis {
        public static ProvenClaim of(FenceToken token) {
            return new ProvenClaim("claim", token.value());
        }
    }

    /** Each entry is a {@link Grant}, read separately so that a bad one fails alone. */
    public record GrantBatch(@Size(max = BATCH_MAX) List<Map<String, @Nullable Object>> permits) {}

    public record Redeem(VmId vm) {}

    /** With {@code idle}, the caller knows that no start is in progress. */
    @JsonInclude(NON_NULL)
    public record End(
            @Size(min = 0, max = REASON_MAX) String reason,
            @Nullable Boolean idle) {}

    /** Lets a fenced host take VMs again. */
    public record Release(
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** Ignores the stand-in of a host without an agent. */
    public record Fence(
            HostId host,
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** Ends the distrust of that host's fence devices. */
    public record DeviceTrust(
            @Size(max = REASON_MAX) String by,
            @Size(max = REASON_MAX) String why) {}

    /** Both texts must fit into the proof's line of evidence. */
    public record ConfirmDead(
            HostId host,
            @Range(min = 1) long counter,
            UUID bootId,
            @Size(max = 40) String by,
            @Size(max = 120) String why,
            @Nullable Boolean overrideStorm) {}

    public record VmClass(
            @JsonProperty("class") @Format(regex = "ignore|protected", expected = "ignore or protected")
            String vmClass,

            @Size(max = Exemption.BY_MAX) String by,
            @Size(max = Exemption.WHY_MAX) String why) {}

    /** The hosts to ask first for SSH fencing. */
    public record Siblings(HostId host, @Size(max = 64) List<HostId> siblings) {}

    /** With {@code off}, the operator confirms that the host is switched off. */
    @JsonInclude(NON_NULL)
    public record Member(
            @Format(regex = "add|remove", expected = "add or remove")
            String wish,

            @Size(max = 60) String by,
            @Size(max = REASON_MAX) String why,
            @Nullable Boolean off) {}
}
