package io.quorumfence.wire.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bodies with which an agent answers {@link AgentRequests}, and its read-only pages other than the status. */
public final class AgentResponses {
    private AgentResponses() {}

    /** An error in the form of RFC 9457. An accepted but unfinished request has only the last three fields. */
    @JsonInclude(NON_NULL)
    public record Problem(
            @Nullable String type,
            @Nullable String title,
            @Nullable Integer status,
            String code,
            @Nullable String detail,
            @Nullable Boolean retryable) {}

    /** The answer is absent, present or unknown. Absent counts only together with the start barrier (rule 10). */
    public record Absence(
            VmId vm,
            HostId host,
            long counter,
            UUID bootId,
            String answer,
            @Nullable String reason,
            @Nullable Boolean barrier) {}

    /**
     * The self-fence action after a switch.
     *
     * @param owed an earlier promise to self-fence still binds the host
     * @param kept the local disk has stored the switch
     */
    public record Reaction(
            @Nullable Boolean on,
            String inForce,
            @Nullable Boolean owed,
            @Nullable Boolean kept) {}

    /** A permit was granted, redeemed or ended. */
    public record Decided(PermitBody permit) {}

    /** A permit, with the boot of the destination that may redeem it. */
    @JsonInclude(NON_NULL)
    public record PermitBody(
            long id,
            String requestId,
            VmId vm,
            HostId lastHost,
            HostId destination,
            long destinationCounter,
            @Nullable UUID destinationBootId,
            PermitStage stage,
            String rung,
            @Nullable Long ttlMs,
            @Nullable Long claim) {
        public static PermitBody of(Permit permit) {
            Incarnation destination = permit.destinationIncarnation();
            return new PermitBody(
                    permit.id(),
                    permit.requestId(),
                    permit.vm(),
                    permit.lastHost(),
                    permit.destination(),
                    destination.counter(),
                    destination.bootId(),
                    permit.stage(),
                    permit.rung().code(),
                    permit.ttlMs(),
                    permit.claim().map(FenceToken::value).orElse(null));
        }

        public RecordMessage.PermitView view() {
            return new RecordMessage.PermitView(
                    id, requestId, vm, lastHost, destination, destinationCounter, stage, rung, claim, ttlMs);
        }
    }

    /** The results of a batch, in the order of its requests. */
    public record Batch(List<Result> results) {}

    /** The body is a {@link Decided} or a {@link Problem}, depending on the HTTP status. */
    public record Result(int status, Map<String, @Nullable Object> body) {}

    /** The status shows when an accepted hold is in force. */
    public record Hold(@OrEmpty boolean accepted) {}

    public record DeviceTrust(HostId host, boolean wasDistrusted) {}

    public record Released(@Nullable HostId host, @OrEmpty boolean released) {}

    /** The agent accepted a death confirmation. The record shows whether it leads to a proof. */
    public record Confirmed(@Nullable HostId host, @OrEmpty long counter) {}

    /** The class is ignore, leaving or protected. The awaited hosts may still treat the VM as ignored. */
    public record VmClass(
            @Nullable VmId vm,
            @JsonProperty("class") String vmClass,
            @OrEmpty List<HostId> awaited) {}

    public record Siblings(@Nullable HostId host) {}

    /** The state is expected, member, leaving or removed; {@code hosts} is the cell's size after the change. */
    public record Member(@Nullable HostId host, String state, int hosts) {}

    /** {@code GET /v1/record}. */
    public record RecordVersion(long version) {}

    /** {@code GET /v1/hook}. */
    public record Hook(
            int v,
            String mode,
            boolean enforces,
            List<String> installed,
            String trouble,
            long allowed,
            long refused,
            List<HookRefusal> refusals) {}

    public record HookRefusal(VmId vm, String why, long agoMs) {}

    /** {@code GET /v1/power}. */
    public record Power(int v, List<PowerDevice> devices) {}

    public record PowerDevice(HostId host, boolean ok, String power, String detail, long agoMs) {}
}
