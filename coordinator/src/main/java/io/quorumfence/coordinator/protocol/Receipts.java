package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers to calls that change something, and to {@code GET /v1/whoami}. */
public final class Receipts {
    private Receipts() {}

    public record Released(String host, boolean released) {}

    /** At least one agent has accepted the confirmation. The host's claims show whether it led to a proof. */
    public record Confirmed(String host, long counter, List<String> takenBy, List<AgentRefusal> refusedBy) {}

    /**
     * @param clearedOn the hosts whose agents had distrusted the fence devices
     * @param missed the agents that did not take the order, and may still distrust them
     */
    public record DeviceTrust(String host, List<String> clearedOn, List<AgentRefusal> missed) {}

    public record AgentRefusal(String agent, String code, String detail) {}

    /**
     * A host's membership after a change.
     *
     * @param hosts how many the cell has once the change is complete
     */
    public record Membership(String host, String state, int hosts, int survivesAtOnce) {}

    public record VmClass(String vm, @JsonProperty("class") String vmClass, List<String> awaited) {}

    /** A permit that was redeemed or ended. */
    public record PermitChanged(Permit permit) {}

    /** The permit ends once its destination sees that the VM is not there. */
    public record PermitEnding(long id, String detail) {}

    public record RebootNoted(String host, String state) {}

    /** @param changed whether a drain or a resume has changed {@code drained}; absent after a return */
    @JsonInclude(NON_NULL)
    public record DrainState(
            String cell,
            String host,
            boolean drained,
            @Nullable Boolean changed) {}

    /**
     * The VM that a call was about.
     *
     * @param policy absent after a retry and a forget
     * @param changed whether the call has changed what operators have set; only after a change of the policy
     */
    @JsonInclude(NON_NULL)
    public record VmWithPolicy(
            String vm, @Nullable Policy policy, @Nullable Boolean changed) {
        public VmWithPolicy(String vm, @Nullable Policy policy) {
            this(vm, policy, null);
        }
    }

    /**
     * Who is calling.
     *
     * @param name null without authentication
     */
    public record Caller(@Nullable String name, String role) {}

    /**
     * All these hosts have the hold in force, or have released it.
     *
     * @param until an instant in UTC; null after a release
     */
    public record Hold(
            String cell,
            List<String> hosts,
            long remainingMs,
            @Nullable String until) {}
}
