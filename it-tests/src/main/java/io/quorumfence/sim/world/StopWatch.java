package io.quorumfence.sim.world;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a documented rule required each stop of a working VM. For every host it follows the lease that the
 * injected faults would have allowed, whatever the agent made of them.
 */
public final class StopWatch {
    static final String FOR_ITS_DISK = "its agent, for a lost disk";

    private static final long DOWN = Long.MAX_VALUE / 2;

    private final SimCell cell;
    private final Map<SimHost, Chances> hosts = new HashMap<>();
    private boolean isOn;

    /** When a host with power last had no chance to keep its lease. */
    long lapsedNs = Sightings.NEVER;

    /** Protected VMs that the cell stopped, and those of them that no rule explains. */
    public int stopped;

    public int needless;

    /** One host's chances to renew, in true time. */
    private static final class Chances {
        long networkSinceNs = DOWN;
        long storageSinceNs = DOWN;
        long storageAgeNs;
        long renewedNs;
        /** Why it cannot renew, if it cannot. */
        Limit hindrance = Limit.CUT_OFF;

        long stalledNs = Sightings.NEVER;

        @Nullable
        Limit excuse;

        long excusedNs;
    }

    StopWatch(SimCell cell) {
        this.cell = cell;
    }

    /** Scripts inject faults that this class does not hear of, so only schedules turn it on. */
    public void turnOn() {
        isOn = true;
    }

    /** Called after each change of the world, and now and then. */
    void update() {
        CellRecord record = cell.oracle.latest();
        if (!isOn || record == null) {
            return;
        }
        for (SimHost host : cell.hosts()) {
            if (!host.powered || (!host.tmpfs.joined && !hosts.containsKey(host))) {
                hosts.remove(host);
            } else {
                Chances chances = hosts.computeIfAbsent(host, joined -> begin());
                advance(host, chances, record);
                observe(host, chances, record);
            }
        }
    }

    private Chances begin() {
        Chances chances = new Chances();
        chances.renewedNs = cell.time.nowNs() - cell.tickNs;
        return chances;
    }

    /** Accounts for the time since the last update, in which nothing changed. */
    private void advance(SimHost host, Chances c, CellRecord record) {
        long nowNs = cell.time.nowNs();
        long networkAgeNs = beatNs(host);
        long firstNs = Math.min(c.networkSinceNs + networkAgeNs, c.storageSinceNs + c.storageAgeNs);
        long silentNs = Math.min(nowNs, firstNs) - c.renewedNs;
        // A simulated agent's timers are coarser than a real one's: a renewal that is due waits for the next tick.
        long tickedNs = nowNs - Math.max(cell.tickNs, cell.quietTickNs);
        if (tickedNs >= c.networkSinceNs + networkAgeNs) {
            c.renewedNs = Math.max(c.renewedNs, nowNs - networkAgeNs);
        }
        if (tickedNs >= c.storageSinceNs + c.storageAgeNs) {
            c.renewedNs = Math.max(c.renewedNs, nowNs - c.storageAgeNs);
        }
        boolean awaitsTick = tickedNs < firstNs && firstNs <= nowNs;
        silentNs = Math.max(silentNs, awaitsTick ? 0 : nowNs - c.renewedNs) + cell.tickNs + cell.quietTickNs;
        if (silentNs >= host.config.deadlines().self().toNanos()) {
            lapsedNs = nowNs;
            excuse(c, c.stalledNs >= nowNs - silentNs ? Limit.AGENT_STALLED : c.hindrance);
        } else if (silentNs >= host.config.deadlines().suspect().toNanos() && c.excuse == null) {
            if (!host.config.ladder().waitsForLease()) {
                excuse(c, Limit.EARLY_FENCING);
            } else if (cell.oracle.operators.isMistaken(host)) {
                excuse(c, Limit.WRONG_CONFIRMATION);
            }
        }
        if (record.claims().stream()
                .anyMatch(claim -> claim.isOpen() && claim.suspect().equals(host.id))) {
            c.excusedNs = nowNs;
        } else if (nowNs - c.excusedNs > cell.budgetNs() && !host.resetting) {
            c.excuse = null;
        }
    }

    private void excuse(Chances c, Limit limit) {
        c.excuse = c.excuse == null || c.excuse == Limit.EARLY_FENCING ? limit : c.excuse;
        c.excusedNs = cell.time.nowNs();
    }

    private void observe(SimHost host, Chances c, CellRecord record) {
        long nowNs = cell.time.nowNs();
        boolean awake = host.agent.isResponsive();
        boolean network = (awake || host.standIn.isDue()) && reachesPeers(host, record);
        boolean storage = awake && reachesStorages(host);
        c.networkSinceNs = network ? Math.min(c.networkSinceNs, nowNs) : DOWN;
        c.storageSinceNs = storage ? Math.min(c.storageSinceNs, nowNs) : DOWN;
        c.storageAgeNs = cell.faults.renewalNs(host);
        c.stalledNs = awake ? c.stalledNs : nowNs;
        boolean slow = c.storageAgeNs > 2 * beatNs(host);
        c.hindrance = storage && slow ? Limit.SLOW_STORAGE_WITHOUT_PEERS : Limit.CUT_OFF;
    }

    private boolean reachesPeers(SimHost host, CellRecord record) {
        CellRecord known = host.tmpfs.applied == null ? record : host.tmpfs.applied;
        // A host that has not read of a peer's return still counts only itself. That peer cannot tell it from a dead
        // host, so the majority that it needs is the cell's.
        Set<HostId> counted =
                new HashSet<>(known.counted().equals(Set.of(host.id)) ? record.counted() : known.counted());
        if (!host.agent.isResponsive()) {
            // The agent may have stopped between storing the record and briefing its stand-in.
            known.gone().stream().filter(host.standIn::counts).forEach(counted::add);
        }
        int reached = 0;
        for (SimHost peer : cell.hosts()) {
            CellRecord its = peer.tmpfs.applied;
            Incarnation life = peer.tmpfs.life;
            boolean acknowledges = peer.holdsLeaseAt(peer.nowNs())
                    && (peer.agent.isResponsive() || peer.standIn.isDueToAcknowledge(host))
                    && its != null
                    && life != null
                    && its.isJoined(peer.id, life) // rule 3: a crash may have kept the join's record off tmpfs
                    && its.membership() == known.membership()
                    && cell.faults.isLinkWell(host.index, peer.index);
            reached += counted.contains(peer.id) && (peer == host || acknowledges) ? 1 : 0;
        }
        return 2 * reached > counted.size();
    }

    private boolean reachesStorages(SimHost host) {
        long working = cell.storages().stream()
                .filter(storage -> !storage.isOld() && cell.faults.isPathWell(host.index, storage.index))
                .filter(storage -> host.lanes.get(storage.index).isOpen())
                .count();
        return 2 * working > cell.storages().size();
    }

    private static long beatNs(SimHost host) {
        return host.config.deadlines().beat().toNanos();
    }

    /** The watchdog ran out because its keeper was stopped or dead. */
    void keeperStalled(SimHost host) {
        update();
        // A host that has not joined yet may still join and start a VM before the reset lands.
        excuse(hosts.computeIfAbsent(host, joining -> begin()), Limit.KEEPER_STALLED);
    }

    /** The cell is about to stop these VMs. */
    void stopping(SimHost host, List<VmId> vms, String how) {
        List<VmId> lost = vms.stream().filter(vm -> !host.spares(vm)).toList();
        if (how.equals(FOR_ITS_DISK)) {
            cell.disks.oracle.stopping(host, vms);
            return;
        }
        if (!isOn || lost.isEmpty()) {
            return;
        }
        update();
        Chances chances = hosts.get(host);
        Limit excuse = chances == null ? null : chances.excuse;
        stopped += lost.size();
        if (excuse == null) {
            needless += lost.size();
            cell.oracle.broken("STOP", lost + " on " + host.id + " stopped by " + how + ", and no rule required it");
        } else {
            lost.forEach(vm -> cell.oracle.excuses.use(excuse, "stop of " + vm + " on " + host.id));
        }
    }
}
