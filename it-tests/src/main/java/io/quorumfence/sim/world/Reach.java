package io.quorumfence.sim.world;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Which majorities a host can reach now, by the injected faults and the records that the hosts have read. */
final class Reach {
    private final SimCell cell;

    Reach(SimCell cell) {
        this.cell = cell;
    }

    boolean hasStorages(SimHost host, CellRecord record) {
        if (!host.agent.isResponsive() || !StorageList.of(record).isOpenOn(host.config.storageIds())) {
            return false;
        }
        int working = 0;
        for (SimStorage storage : cell.quorumStorages()) {
            boolean works = !storage.isOld()
                    && cell.faults.isPathWell(host.index, storage.index)
                    && host.workers.get(storage.index).isOpen();
            working += works ? 1 : 0;
        }
        return 2 * working > host.config.storages().size();
    }

    boolean hasPeers(SimHost host, CellRecord record) {
        CellRecord known = host.tmpfs.applied == null ? record : host.tmpfs.applied;
        return !host.freezer.isClosed()
                && hasPeers(host, known, record)
                && (host.agent.isResponsive() || standsIn(host, briefed -> hasPeers(host, briefed, record)));
    }

    private boolean hasPeers(SimHost host, CellRecord known, CellRecord record) {
        // A host that has not read of a peer's return still counts only itself. That peer cannot tell it from a dead
        // host, so the majority that it needs is the cell's.
        Set<HostId> counted = known.counted();
        return isMajority(
                host,
                counted.size() == 1 ? record.counted() : counted,
                peer -> acknowledges(peer, host, known, record));
    }

    private boolean isMajority(SimHost host, Set<HostId> counted, Predicate<SimHost> answers) {
        int reached = 0;
        for (HostId id : counted) {
            SimHost peer = cell.host(id);
            reached += peer == host || (cell.faults.carriesRound(host.index, peer.index) && answers.test(peer)) ? 1 : 0;
        }
        return 2 * reached > counted.size();
    }

    private boolean acknowledges(SimHost peer, SimHost host, CellRecord known, CellRecord record) {
        CellRecord its = peer.tmpfs.applied;
        return peer.holdsLeaseAt(peer.nowNs())
                && its != null
                && isJoined(peer, its) // rule 3: a crash may have kept the join's record off tmpfs
                && its.membership() == known.membership()
                && (peer.agent.isResponsive()
                        || standsIn(
                                peer,
                                briefed ->
                                        briefed.membership() == known.membership() && !mayBar(briefed, host, record)));
    }

    private static boolean standsIn(SimHost host, Predicate<CellRecord> suffices) {
        return host.standIn
                .dueRecord()
                .filter(briefed -> isJoined(host, briefed))
                .filter(suffices)
                .isPresent();
    }

    /** A stand-in reads no record, so it keeps a promise for any claim whose end its agent has not read. */
    private static boolean mayBar(CellRecord briefed, SimHost host, CellRecord record) {
        Incarnation incarnation = host.tmpfs.incarnation;
        return incarnation == null
                || isClaimed(host, briefed)
                || record.claims().stream()
                        .anyMatch(claim -> claim.binds(host.id, incarnation)
                                && briefed.claim(claim.token()).isEmpty());
    }

    /** Whether a frozen host gets the answers that rule 25 requires. */
    boolean mayResume(SimHost host, CellRecord record) {
        CellRecord known = host.tmpfs.applied;
        if (known == null
                || !host.agent.isResponsive()
                || host.tmpfs.isLatched(host.keeper.latched())
                || isClaimedAnywhere(host, record)) {
            return false;
        }
        return hasPeers(host, known, record)
                || isMajority(
                        host,
                        known.counted(),
                        peer -> peer.agent.isResponsive()
                                && peer.tmpfs.applied != null
                                && peer.tmpfs.applied.version() <= known.version()
                                && peer.tmpfs.applied.membership() == known.membership()
                                && !peer.tmpfs.isLatched(peer.keeper.latched())
                                && peer.freezer.isClosed()
                                && !isClaimedAnywhere(peer, record));
    }

    /** Whether a claim stands on the host in the newest record, or in one that a host with power goes by. */
    boolean isClaimedAnywhere(SimHost host, CellRecord record) {
        return isClaimed(host, record)
                || cell.hosts().stream()
                        .filter(peer -> peer.powered)
                        .flatMap(peer -> Stream.ofNullable(peer.tmpfs.applied))
                        .anyMatch(its -> isClaimed(host, its));
    }

    private static boolean isClaimed(SimHost host, CellRecord record) {
        return host.tmpfs.incarnation != null
                && record.standingClaimOn(host.id, host.tmpfs.incarnation).isPresent();
    }

    private static boolean isJoined(SimHost host, CellRecord record) {
        return host.tmpfs.incarnation != null && record.isJoined(host.id, host.tmpfs.incarnation);
    }

    /** Whether the hosts that have not ended are a majority of the counted ones. */
    static boolean hasLivingMajority(CellRecord record) {
        Set<HostId> counted = record.counted();
        return 2
                        * counted.stream()
                                .filter(host -> !Obstacles.hasEnded(host, record))
                                .count()
                > counted.size();
    }
}
