package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a host says of itself, and how its peers see it. Its own fields are null while its agent does not answer.
 *
 * @param state mapped from {@code condition}, in the words of the first release
 * @param agent answers, silent, unreadable or untried
 * @param lastVmNames of a silent host: the names of its VMs by UUID
 * @param version the release of its agent, or "before 0.4"
 */
public record Host(
        String host,
        String state,
        String agent,
        @JsonInclude(NON_NULL) @Nullable String agentDetail,
        @JsonInclude(NON_NULL) @Nullable Long agentAgeMs,
        @Nullable String phase,
        @Nullable Long counter,
        @Nullable Boolean leaseLive,
        @Nullable Long leaseRemainingMs,
        @Nullable String leaseRenewedBy,
        @Nullable List<ListedVm> vms,
        @Nullable Boolean vmsComplete,
        @Nullable Map<String, String> lastVmNames,
        @Nullable Cluster cluster,
        List<Sighting> seenBy,
        HostCondition condition,
        @JsonInclude(NON_NULL) @Nullable String version) {

    /** Its own list of VMs, unless that is from just before it failed. */
    public Optional<List<ListedVm>> presentVms() {
        boolean isStale = condition.state().hasFailed() && !agent.equals("answers");
        return isStale ? Optional.empty() : Optional.ofNullable(vms);
    }

    /**
     * A VM in the host's own list.
     *
     * @param state in libvirt's words
     */
    public record ListedVm(String vm, String name, String state) {}

    /**
     * The Hazelcast cluster as the host sees it.
     *
     * @param locksHeld the suspects whose fencing lock it holds
     */
    public record Cluster(String state, List<String> hosts, List<String> locksHeld) {}

    /**
     * The host as one peer sees it. A null age means never.
     *
     * @param planes the age of the last message on each network
     * @param vms in the last heartbeat
     * @param lastRefusal why the peer's last attempt to fence it ended
     */
    public record Sighting(
            String who,
            long counter,
            @Nullable String phase,
            @Nullable Long storageAgeMs,
            @Nullable Long networkAgeMs,
            Map<String, @Nullable Long> planes,
            boolean suspected,
            StatusMessage.@Nullable Terms terms,
            StatusMessage.TimeMethod timeRung,
            @Nullable Boolean ssh,
            List<String> vms,
            boolean vmsComplete,
            @JsonInclude(NON_NULL) @Nullable String lastRefusal,
            @JsonInclude(NON_NULL) @Nullable FencingWork work) {}

    /** A peer's progress in fencing the host. */
    public record FencingWork(
            String stage, @Nullable String ssh, @Nullable List<String> promises, String detail) {}
}
