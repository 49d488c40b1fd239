package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.lease.LeaseStatus;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What other threads may know of the core's state after a step. It is immutable. The loop builds one at every step, so
 * {@link #of} only collects values that lie ready; what takes longer is left to the reader, or is in {@link Verdicts}.
 *
 * @param known the newest record that the agent knows
 * @param storages the quorum storages, in the order of the configuration
 * @param toBlocklist the open claims whose suspects shall be put on Ceph's blocklist now (rule 28)
 * @param reportedOff since when a trusted fence device reports each of these silent hosts as off
 * @param hookEnforces whether the hook is set to enforce, and libvirt calls it
 * @param hookExtraNs what slow storage adds to the deadline of the starts that wait in the hook
 * @param unstartedPermits the permits that this host granted itself for recovery, and whose start may still come
 * @param isAnyArmed whether this host is armed, or the newest beat of any host that is not proven gone says so
 * @param standing the alerts at the core's last check, which it makes twice a second and when its lease ends
 */
public record CoreView(
        CellConfig config,
        Optional<CellRecord> known,
        OwnHost own,
        OwnLease lease,
        OwnVms vms,
        List<Storage> storages,
        Set<HostId> suspects,
        Set<FenceToken> toBlocklist,
        Map<HostId, Long> reportedOff,
        boolean hookEnforces,
        long hookExtraNs,
        Set<Long> unstartedPermits,
        boolean isAnyArmed,
        SwitchReport cellSwitch,
        List<StandingAlert> standing) {

    /** Whether the lease has expired for good, and the peers count on the end of this host's VMs. */
    public boolean isFencingItself() {
        return !own.isJoined() && lease.isEndPromised();
    }

    /**
     * @param incarnation the present one, joined or not; empty before one has begun
     * @param isBetweenIncarnations whether the host has rebooted or verified its VMs gone, and has not joined since
     * @param isShadow whether this host only reports, in shadow mode or in a disabled cell
     * @param isWatchdogOpen whether the keeper is alive and its watchdog open
     * @param idleNumber that of the last report about the keeper which the core has taken; 0 if the watchdog ran
     */
    public record OwnHost(
            Optional<Incarnation> incarnation,
            boolean isJoined,
            boolean isBetweenIncarnations,
            boolean goesDown,
            boolean isShadow,
            boolean isWatchdogOpen,
            long idleNumber) {}

    /**
     * @param endNs far in the past unless the host is joined
     * @param renewedNs start of the newest round that renewed in either way; far in the past unless the host is joined
     * @param isArmed whether the keeper holds a finite expiry and both majorities know
     * @param isFrozen whether the host has frozen its VMs and waits for a new lease
     */
    public record OwnLease(
            long endNs, long lengthNs, long renewedNs, boolean isEndPromised, boolean isArmed, boolean isFrozen) {
        public boolean lives(long nowNs) {
            return nowNs < endNs;
        }

        /** 0 without a live lease. */
        public double remainingSeconds(long nowNs) {
            return lives(nowNs) ? (endNs - nowNs) / 1e9 : 0;
        }

        /** How much of the lease is used up, 0 to 1; 1 without a live one. */
        public double used(long nowNs) {
            return lives(nowNs) ? Math.max(0, (double) (nowNs - endNs + lengthNs) / lengthNs) : 1;
        }
    }

    /** @param showsEnds whether a VM that is not listed has ended */
    public record OwnVms(List<VmSeen> listed, boolean isComplete, boolean showsEnds) {
        /** The VMs on this host; empty while one that is missing from them may still run. */
        public Optional<Set<VmId>> present() {
            return showsEnds
                    ? Optional.of(listed.stream().map(VmSeen::vm).collect(Collectors.toSet()))
                    : Optional.empty();
        }
    }

    /** @param latencyNs how long the last finished operation took */
    public record Storage(StorageId id, long okEndNs, long latencyNs) {
        /** Age of the last good answer; infinite when there was none. */
        public double ageSeconds(long nowNs) {
            return okEndNs == Timing.NEVER ? Double.POSITIVE_INFINITY : (nowNs - okEndNs) / 1e9;
        }
    }

    public CoreView {
        storages = List.copyOf(storages);
        suspects = Set.copyOf(suspects);
        // These are built for the view. A copy would iterate in another order in each process.
        toBlocklist = Collections.unmodifiableSet(toBlocklist);
        reportedOff = Collections.unmodifiableMap(reportedOff);
        unstartedPermits = Collections.unmodifiableSet(unstartedPermits);
    }

    /** Only on the thread that steps the state. */
    public static CoreView of(AgentState s) {
        boolean isJoined = s.local.isJoined();
        LeaseStatus renewals = s.lease.status();
        List<Storage> storages = new ArrayList<>();
        s.workers.all().forEach(worker -> storages.add(new Storage(worker.id(), worker.okEndNs(), worker.latencyNs())));
        return new CoreView(
                s.context.config(),
                s.replica.known(),
                new OwnHost(
                        Optional.ofNullable(s.local.incarnation()),
                        isJoined,
                        s.isBetweenIncarnations(),
                        s.local.goesDown(),
                        s.context.isShadow(),
                        s.watchdog.isFed() && s.context.config().watchdog().isCounted(),
                        s.watchdog.idleNumber()),
                new OwnLease(
                        isJoined ? s.lease.endNs() : Timing.NEVER,
                        s.lease.lengthNs(),
                        isJoined ? Math.max(renewals.storageNs(), renewals.networkNs()) : Timing.NEVER,
                        s.lease.isEndPromised(),
                        s.lease.isArmed(),
                        s.lease.isFrozen()),
                new OwnVms(
                        s.inventory.vms(),
                        s.inventory.isComplete(),
                        s.inventory.showsEnds(s.context.asksForEachStart()) && !s.inventory.hasUndescribed()),
                storages,
                s.detector.suspects(),
                s.fencing.toBlocklist(),
                s.fencing.reportedOff(),
                s.context.asksForEachStart(),
                s.permits.hookExtraNs(),
                s.permits.unstarted(),
                s.lease.isArmed() || s.context.hosts().stream().anyMatch(host -> saysArmed(s, host)),
                SwitchReport.of(s),
                s.alerting.standing());
    }

    private static boolean saysArmed(AgentState s, HostId host) {
        return s.workers.newestBeat(host).filter(beat -> beat.terms().armed()).isPresent()
                && s.replica
                        .known()
                        .flatMap(record -> record.host(host).filter(record::isOver))
                        .isEmpty();
    }

    public long recordVersion() {
        return known.map(CellRecord::version).orElse(0L);
    }

    public Storage storage(StorageId id) {
        return storages.get(config.storageIds().indexOf(id));
    }

    /** The alerts that stand, as the status shows them. */
    public List<StatusMessage.Alert> alerts() {
        return Alerts.withSubjects(standing);
    }

    /** Whether the VM's class is ignore. */
    boolean spares(VmId vm) {
        return known.filter(record -> record.ignores(vm)).isPresent();
    }

    /** Whether the end of this host's lease would cost it a VM, or may, for all that it knows. */
    public boolean hasToLose() {
        return lease.isEndPromised()
                && (!vms.isComplete() || vms.listed().stream().anyMatch(seen -> !spares(seen.vm())));
    }

    /** Whether this host only reports, and no peer relies on its reset any more. */
    public boolean needsNoWatchdog() {
        return own.isShadow() && !lease.isEndPromised();
    }

    /** Whether the cell knows that this host is shut down. */
    public boolean isDown() {
        return own.goesDown()
                && known.flatMap(record -> own.incarnation().flatMap(now -> record.standingClaimOn(config.host(), now)))
                        .filter(Claim::isProven)
                        .isPresent();
    }

    /**
     * The fenced hosts that have not rejoined. A start that the hook admits takes image locks from their Ceph clients,
     * and from no others. A host that has shut down or was removed does not count.
     */
    public List<Member> fencedMembers() {
        return config.members().stream()
                .filter(member -> !member.removed()
                        && known.flatMap(record -> record.host(member.host())
                                        .flatMap(host -> record.standingClaimOn(host.host(), host.incarnation())))
                                .filter(claim -> claim.isProven() && !claim.isOwnWord())
                                .isPresent())
                .toList();
    }
}
