package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.lease.LeaseStatus;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.config.Member;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Questions that the simulator, the status page and tests ask of a state. Any thread; changes nothing. */
public final class AgentFacts {
    private AgentFacts() {}

    /** The newest record the agent knows. */
    public static CellRecord record(AgentState state) {
        return state.replica.known().orElseThrow(() -> new IllegalStateException("no record is known yet"));
    }

    /** The newest record the agent knows, if it knows any. */
    public static Optional<CellRecord> known(AgentState state) {
        return state.replica.known();
    }

    public static HostId host(AgentState state) {
        return state.context.self();
    }

    public static boolean isJoined(AgentState state) {
        return state.local.isJoined();
    }

    /** Whether the end of this host's lease would cost it a VM, or may, for all that it knows. */
    public static boolean hasToLose(AgentState state) {
        return state.lease.isEndPromised() && (!state.inventory.isComplete() || state.inventory.listsProtected());
    }

    /** Whether the host has frozen its VMs and waits for a new lease. */
    public static boolean isFrozen(AgentState state) {
        return state.lease.isFrozen();
    }

    /** The present life, joined or not; empty before one has begun. */
    public static Optional<Incarnation> life(AgentState state) {
        return Optional.ofNullable(state.local.life());
    }

    /** Time left of the lease, 0 without a live one. */
    public static double leaseRemainingSeconds(AgentState state, long nowNs) {
        return state.lease.lives(nowNs) ? (state.lease.endNs() - nowNs) / 1e9 : 0;
    }

    /** Whether the keeper holds a finite expiry and both majorities know. */
    public static boolean isArmed(AgentState state) {
        return state.lease.isArmed();
    }

    /** Whether the newest beat of any host that is not proven gone says that it is armed. */
    public static boolean isAnyArmed(AgentState state) {
        return state.context.config().hosts().stream()
                        .filter(host -> state.lanes
                                .newestBeat(host)
                                .filter(beat -> beat.terms().armed())
                                .isPresent())
                        .anyMatch(host -> known(state)
                                .flatMap(record -> record.host(host).filter(record::isOver))
                                .isEmpty())
                || isArmed(state);
    }

    /** Whether the cell knows that this host is shut down. */
    public static boolean isDown(AgentState state) {
        Incarnation life = state.local.life();
        return life != null
                && state.local.goesDown()
                && state.replica
                        .known()
                        .flatMap(record -> record.standingClaimOn(state.context.self(), life))
                        .filter(Claim::isProven)
                        .isPresent();
    }

    /** How much of the lease is used up, 0 to 1; 1 without a live one. */
    public static double leaseUsed(AgentState state, long nowNs) {
        return state.lease.lives(nowNs)
                ? Math.max(0, (double) (nowNs - state.lease.endNs() + state.lease.lengthNs()) / state.lease.lengthNs())
                : 1;
    }

    /** Whether the keeper is alive and its watchdog open. */
    public static boolean isWatchdogOpen(AgentState state) {
        return state.watchdog.isFed() && state.context.config().watchdog().isCounted();
    }

    public static int suspects(AgentState state) {
        return state.detector.suspects().size();
    }

    /** Whether the hook is set to enforce, and libvirt calls it. */
    public static boolean hookEnforces(AgentState state) {
        return state.context.asksForEachStart();
    }

    /** The VMs on this host; empty while one that is missing from them may still run. */
    public static Optional<Set<VmId>> presentVms(AgentState state) {
        return Optional.of(state.inventory)
                .filter(inventory -> inventory.showsEnds(hookEnforces(state)))
                .map(inventory -> inventory.vms().stream().map(VmSeen::vm).collect(Collectors.toSet()));
    }

    /**
     * The fenced hosts that have not rejoined. A start that the hook admits takes image locks from their Ceph clients,
     * and from no others. A host that has shut down or was removed does not count.
     */
    public static List<Member> fencedMembers(AgentState state) {
        return state.context.config().members().stream()
                .filter(member -> !member.removed()
                        && known(state)
                                .flatMap(record -> record.host(member.host())
                                        .flatMap(host -> record.standingClaimOn(host.host(), host.incarnation())))
                                .filter(claim -> claim.isProven() && !claim.isOwnWord())
                                .isPresent())
                .toList();
    }

    /** What slow storage adds to the deadline of the starts that wait in the hook. */
    public static long hookExtraNs(AgentState state) {
        return state.permits.hookExtraNs();
    }

    /** Recovery's direct permits under which the hook may still admit a start. */
    public static Set<Long> unstartedPermits(AgentState state) {
        return state.permits.unstarted();
    }

    public static boolean isSuspect(AgentState state, HostId host) {
        return state.detector.isSuspected(host);
    }

    /** Start of the newest round that renewed in either way; far in the past unless the host is joined. */
    public static long renewedNs(AgentState state) {
        LeaseStatus lease = state.lease.status();
        return state.local.isJoined() ? Math.max(lease.storageNs(), lease.networkNs()) : Timing.NEVER;
    }

    /** Whether the host has rebooted or verified its VMs gone, and has not joined since. */
    public static boolean isBetweenIncarnations(AgentState state) {
        return state.local.phase() == HostPhase.JOINING || state.latch.isCleared();
    }

    /** The open claims whose suspects shall be put on Ceph's blocklist now (rule 28). */
    public static Set<FenceToken> toBlocklist(AgentState state) {
        return state.fencing.toBlocklist();
    }

    /** Why Ceph's blocklist cannot prove this host's VMs gone. */
    public static Optional<String> blocklistObstacle(AgentState state) {
        return state.lease.blocklistObstacle();
    }

    /** Since when a trusted fence device reports each of these silent hosts as off. */
    public static Map<HostId, Long> reportedOff(AgentState state) {
        return state.fencing.reportedOff();
    }

    public static long recordVersion(AgentState state) {
        return state.replica.knownVersion();
    }

    /** Age of the last good answer of a storage; infinite when there was none. */
    public static double storageAgeSeconds(AgentState state, StorageId storage, long nowNs) {
        Lane lane = state.lanes.get(storage);
        return lane == null || lane.okEndNs() == Timing.NEVER
                ? Double.POSITIVE_INFINITY
                : (nowNs - lane.okEndNs()) / 1e9;
    }

    /** Time the last finished operation on a storage took. */
    public static double storageLatencySeconds(AgentState state, StorageId storage) {
        Lane lane = state.lanes.get(storage);
        return lane == null ? 0 : lane.latencyNs() / 1e9;
    }
}
