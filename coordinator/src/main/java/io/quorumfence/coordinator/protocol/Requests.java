package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorumfence.wire.api.Range;
import io.quorumfence.wire.api.Size;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The bodies of calls. A host or VM may be given by any of its names. Null fields are left out. */
public final class Requests {
    public static final int PRIORITY_MAX = 1_000;
    /** In one batch or evacuation. */
    public static final int VMS_MAX = 500;

    private static final int HOSTS_MAX = 64;

    private Requests() {}

    @JsonInclude(NON_NULL)
    public record Start(
            String vm,
            String lastHost,
            String destination,

            @Size(min = 0, max = HOSTS_MAX, of = "host ids") @Nullable
            List<String> siblings,

            @Range(min = -PRIORITY_MAX, max = PRIORITY_MAX) @Nullable
            Integer priority,

            @Nullable String cell,
            @Nullable String requestId,
            @JsonProperty("wait") @Nullable String waitFor) {}

    @JsonInclude(NON_NULL)
    public record Fence(
            String host,
            @Nullable String vm,
            @Nullable String cell,
            @Nullable String requestId,
            @JsonProperty("wait") @Nullable String waitFor) {}

    @JsonInclude(NON_NULL)
    public record Evacuation(
            @Nullable String requestId,

            @Size(min = 0, max = HOSTS_MAX, of = "host ids") @Nullable
            List<String> destinations,

            @Size(min = 0, max = VMS_MAX, of = "VMs") @Nullable
            Map<String, String> places,

            @Size(max = VMS_MAX, of = "UUIDs") @Nullable List<String> vms,

            @Range(min = -PRIORITY_MAX, max = PRIORITY_MAX) @Nullable
            Integer priority,

            @Size(min = 0, max = VMS_MAX, of = "VMs") @Range(min = -PRIORITY_MAX, max = PRIORITY_MAX) @Nullable
            Map<String, Integer> priorities,

            @Size(min = 0, max = HOSTS_MAX, of = "host ids") @Nullable
            List<String> siblings,

            @JsonProperty("wait") @Nullable String waitFor) {}

    public record Release(String by, String why) {}

    /** @param state the word of a {@link RebootState} */
    public record RebootReport(String state, String text) {}

    public record HostFence(String by, String why) {}

    public record DeviceTrust(String by, String why) {}

    /** The counter and boot id name the incarnation that the operator has checked. */
    @JsonInclude(NON_NULL)
    public record Confirmation(
            String host,
            long counter,
            String bootId,
            String by,
            String why,
            @Nullable Boolean overrideStorm) {}

    /**
     * Adds or removes a host.
     *
     * @param wish add or remove
     */
    @JsonInclude(NON_NULL)
    public record MemberChange(String wish, @Nullable Boolean off, String by, String why) {}

    public record ClassChange(@JsonProperty("class") String vmClass, String by, String why) {}

    /**
     * Ends a permit.
     *
     * @param idle the caller knows that nothing is starting the VM
     */
    @JsonInclude(NON_NULL)
    public record PermitEnd(String by, @Nullable Boolean idle) {}

    public record Redemption(String vm) {}

    @JsonInclude(NON_NULL)
    public record DrainChange(
            @Nullable String by,
            @Nullable String why,
            @Nullable Boolean returnVms) {}

    @JsonInclude(NON_NULL)
    public record Migration(
            @Nullable String host,
            @Nullable String from,
            @Nullable String by,
            @Nullable String why) {}

    @JsonInclude(NON_NULL)
    public record VmStart(
            @Nullable String host,
            @Nullable String from,
            @Nullable Boolean force,
            @JsonProperty("wait") @Nullable String waitFor,
            @Nullable String by,
            @Nullable String why) {}

    @JsonInclude(NON_NULL)
    public record Retry(@Nullable Boolean force) {}

    @JsonInclude(NON_NULL)
    public record Hold(
            @JsonProperty("for") String duration,
            String by,
            @Nullable String why) {}

    @JsonInclude(NON_NULL)
    public record HoldRelease(String by, @Nullable String why) {}
}
