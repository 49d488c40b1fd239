package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/hosts/{host}}: the fields of {@link Host}, and these.
 *
 * @param life its newest incarnation in the cell record
 * @param own null while its agent does not answer
 * @param permits from and to it
 * @param incident absent unless it has failed
 * @param vmConditions the VMs that are on it or were last
 */
public record HostDetail(
        @JsonUnwrapped Host summary,
        String cell,
        Failover failover,
        @Nullable Incarnation life,
        @Nullable LostVmList lost,
        @Nullable OwnReport own,
        List<Claim> claims,
        List<Permit> permits,
        @JsonInclude(NON_NULL) @Nullable Incident incident,
        List<VmCondition> vmConditions) {

    public record Incarnation(long counter, @Nullable String bootId, boolean gone) {}

    /**
     * The VMs that the host had when it fell silent.
     *
     * @param code why there is no such list; empty if there is
     */
    public record LostVmList(String code, String detail, List<String> vms) {}

    /**
     * What the host's agent reports of itself.
     *
     * @param alerts as its agent raises them, also about other hosts
     */
    public record OwnReport(
            String bootId,
            StatusMessage.@Nullable Terms terms,
            Keeper keeper,
            @Nullable Long storageRenewalAgeMs,
            @Nullable Long networkRenewalAgeMs,
            List<Storage> storages,
            List<RaisedAlert> alerts) {}

    /** The process that feeds the watchdog. */
    public record Keeper(
            boolean alive, boolean watchdogOpen, @Nullable Long expiryInMs, boolean latched) {}

    /** One quorum storage as the host reaches it. */
    public record Storage(
            String id,
            String state,
            @Nullable Long lastOkAgeMs,
            @Nullable Long lastLatencyMs,
            String detail) {}

    public record RaisedAlert(String code, String text) {}
}
