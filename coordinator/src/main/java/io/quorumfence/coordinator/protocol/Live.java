package io.quorumfence.coordinator.protocol;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The events of {@code GET /v1/live}. */
public final class Live {
    private Live() {}

    /**
     * The event {@code state}, which ends each update. Verdict, failover and risks repeat those in {@code status}.
     *
     * @param cells all of this coordinator
     * @param unprotected the UUIDs of ignored VMs
     * @param recovers whether recovery is configured, so that hosts can be drained
     * @param disabled an operator has disabled Quorumfence, so that no VM migrates
     * @param waiting open start requests
     * @param revision rises with every event and decision
     * @param otherCoordinators their URLs
     */
    public record State(
            String cell,
            List<String> cells,
            CellStatus status,
            Health verdict,
            List<String> problems,
            List<String> warnings,
            Failover failover,
            RiskSummary risks,
            List<HostLease> hosts,
            List<Matrix> visibility,
            List<String> unprotected,
            boolean recovers,
            boolean disabled,
            long waiting,
            long revision,
            long monotonicMs,
            List<String> otherCoordinators) {}

    /** What a host's agent says of itself. Its terms and lease are null while it does not answer. */
    public record HostLease(
            String host,
            String state,
            boolean answers,
            boolean down,
            HostDetail.@Nullable Incarnation incarnation,
            @Nullable String action,
            boolean armed,
            @Nullable Long leaseMs,
            @Nullable Long leaseRemainingMs,
            List<String> alerts) {}

    /** Who sees whom on one network or storage: a row for each observer, a character for each host. */
    public record Matrix(String name, List<String> rows) {}

    /** One VM in the event {@code vms}, which maps each host whose list has changed to all its VMs. */
    public record Vm(String vm, String name, VmState state, VmCondition condition) {}

    /**
     * One element of the event {@code latency}.
     *
     * @param ms by storage
     */
    public record LatencySample(long atMs, Map<String, Long> ms) {}
}
