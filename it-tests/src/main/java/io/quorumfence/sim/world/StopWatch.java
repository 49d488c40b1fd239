package io.quorumfence.sim.world;

import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a documented rule required each stop of a working VM. For every host it follows the lease that the
 * injected faults would have allowed, whatever the agent made of them.
 */
public final class StopWatch {
    static final String FOR_ITS_DISK = "its agent, for a lost disk";

    private static final long LONE_OUTAGE_NS = 180_000 * SimCell.MILLI;
    private static final long DOWN = Long.MAX_VALUE / 2;

    private final SimCell cell;
    private final Map<SimHost, Chances> hosts = new HashMap<>();
    final Reach reach;
    /** Hosts whose last beat may have had the long lease of rule 26. */
    private final Set<SimHost> lone = new HashSet<>();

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
        long networkAgeNs;
        long storageAgeNs;
        long renewedNs;
        /** Why it cannot renew, if it cannot. */
        Limit hindrance = Limit.CUT_OFF;

        long stalledNs = Sightings.NEVER;
        /** When a hold was ordered, and its end. */
        long askedNs;

        long askedUntilNs = Sightings.NEVER;
        /** The end of the hold that the host has had the chance to publish. */
        long heldUntilNs = Sightings.NEVER;
        /** Whether the host has read that the living hosts are no majority, and when that last changed. */
        boolean isAlone;

        long countedNs;
        long aloneUntilNs = Sightings.NEVER;
        /** Whether anything has kept it from freezing since its lease could have ended. */
        boolean mayStop;
        /** The VMs that had a process when last no claim stood on the host. */
        List<VmId> unclaimedVms = List.of();

        @Nullable
        Incarnation incarnation;

        @Nullable
        Limit excuse;

        long excusedNs;
    }

    StopWatch(SimCell cell) {
        this.cell = cell;
        reach = new Reach(cell);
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
            if (isAlone(host)) {
                lone.add(host);
            }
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
        long networkAgeNs = c.networkAgeNs;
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
        boolean held = nowNs + cell.tickNs + cell.quietTickNs < longLeaseEndNs(host, c, tickedNs);
        if (!held && silentNs >= host.config.deadlines().self().toNanos()) {
            lapsedNs = nowNs;
            excuse(c, c.stalledNs >= nowNs - silentNs ? Limit.AGENT_STALLED : c.hindrance);
        } else if (silentNs >= host.config.deadlines().suspect().toNanos() && c.excuse == null) {
            if (!held && !host.config.ladder().waitsForLease()) {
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
        if (host.holdsLease() && !Objects.equals(c.incarnation, host.tmpfs.incarnation)) {
            c.incarnation = host.tmpfs.incarnation;
            c.heldUntilNs = Sightings.NEVER;
            c.askedUntilNs = Sightings.NEVER;
            c.aloneUntilNs = Sightings.NEVER;
            c.countedNs = nowNs;
            c.excuse = host.resetting ? c.excuse : null; // the cause has ended with the last incarnation
        }
        c.mayStop = c.excuse != null && (c.mayStop || cannotFreeze(host, record));
    }

    /** The end of a hold, or of a lone host's lease. Each counts once the host has had the time to publish it. */
    private long longLeaseEndNs(SimHost host, Chances c, long tickedNs) {
        long publishedNs = tickedNs - c.storageAgeNs;
        if (publishedNs >= Math.max(c.askedNs, c.storageSinceNs)) {
            c.heldUntilNs = Math.max(c.heldUntilNs, c.askedUntilNs);
        }
        boolean isCountPublished = publishedNs >= Math.max(c.countedNs, c.storageSinceNs);
        if (c.isAlone) {
            long endNs = publishedNs
                    + LONE_OUTAGE_NS
                    + 2 * host.config.deadlines().self().toNanos();
            c.aloneUntilNs = isCountPublished ? endNs : c.aloneUntilNs;
        } else {
            c.aloneUntilNs = Sightings.NEVER;
            lone.removeIf(one -> one == host && isCountPublished);
        }
        return Math.max(c.heldUntilNs, c.aloneUntilNs);
    }

    private static boolean isAlone(SimHost host) {
        return host.tmpfs.applied != null && !Reach.hasLivingMajority(host.tmpfs.applied);
    }

    boolean wasAlone(SimHost host) {
        return lone.contains(host);
    }

    private void excuse(Chances c, Limit limit) {
        c.excuse = c.excuse == null || c.excuse == Limit.EARLY_FENCING ? limit : c.excuse;
        c.excusedNs = cell.time.nowNs();
    }

    private void observe(SimHost host, Chances c, CellRecord record) {
        long nowNs = cell.time.nowNs();
        boolean awake = host.agent.isResponsive();
        boolean network = reach.hasPeers(host, record);
        boolean storage = reach.hasStorages(host, record);
        long networkAgeNs = beatNs(host) + 2 * cell.faults.delayNs;
        c.networkSinceNs = networkAgeNs == c.networkAgeNs ? c.networkSinceNs : DOWN;
        c.networkAgeNs = networkAgeNs;
        boolean isAlone = isAlone(host);
        c.countedNs = isAlone == c.isAlone ? c.countedNs : nowNs;
        c.isAlone = isAlone;
        c.askedUntilNs = awake ? c.askedUntilNs : Sightings.NEVER;
        c.networkSinceNs = network ? Math.min(c.networkSinceNs, nowNs) : DOWN;
        c.storageSinceNs = storage ? Math.min(c.storageSinceNs, nowNs) : DOWN;
        c.storageAgeNs = cell.faults.renewalNs(host);
        c.unclaimedVms = reach.isClaimedAnywhere(host, record)
                ? c.unclaimedVms
                : host.vms.active().toList();
        c.stalledNs = awake ? c.stalledNs : nowNs;
        boolean slow = c.storageAgeNs > 2 * beatNs(host);
        c.hindrance = storage && slow ? Limit.SLOW_STORAGE_WITHOUT_PEERS : Limit.CUT_OFF;
    }

    /** The conditions under which freeze.md lets a host with the action freeze stop its VMs instead. */
    private boolean cannotFreeze(SimHost host, CellRecord record) {
        CellRecord known = host.tmpfs.applied;
        return known == null
                || !host.config.freezes()
                || !host.agent.isResponsive()
                || !host.keeper.isBounded()
                || isAlone(host)
                || !StorageList.of(known).isOpenOn(host.config.storageIds())
                || !StorageList.of(record).isOpenOn(host.config.storageIds())
                || known.counted().size() == 1
                || (host.vms.isReceiving() && !host.config.hook().isAsked())
                || host.vms.active().anyMatch(vm -> !host.vms.isRunning(vm))
                || known.permits().stream()
                        .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                                && permit.destination().equals(host.id)
                                && !host.vms.isRunning(permit.vm()))
                || holdsIntent(host, known)
                || holdsIntent(host, record)
                || reach.isClaimedAnywhere(host, record);
    }

    private static boolean holdsIntent(SimHost host, CellRecord record) {
        return record.claims().stream()
                .anyMatch(claim -> claim.stage() == ClaimStage.POWER_INTENT
                        && claim.claimer().equals(host.id));
    }

    /** The program could not verify the filter. */
    void freezeFailed(SimHost host) {
        hosts.computeIfAbsent(host, joining -> begin()).mayStop = true;
    }

    /** An operator's order has reached the host's agent. An earlier end counts at once. */
    void holdAsked(SimHost host, long forNs) {
        update();
        Chances c = hosts.get(host);
        if (c != null) {
            c.askedNs = cell.time.nowNs();
            long endNs = c.askedNs + forNs - forNs / 1_000_000 * host.config.rhoPpm();
            c.heldUntilNs = Math.min(c.heldUntilNs, endNs);
            c.askedUntilNs = host.agent.isResponsive() && host.holdsLease() ? endNs : Sightings.NEVER;
        }
    }

    private static long beatNs(SimHost host) {
        return host.config.deadlines().beat().toNanos();
    }

    /** The watchdog ran out because its keeper was stopped or dead. */
    void keeperStalled(SimHost host) {
        update();
        // A host that has not joined yet may still join and start a VM before the reset lands.
        Chances chances = hosts.computeIfAbsent(host, joining -> begin());
        excuse(chances, Limit.KEEPER_STALLED);
        chances.mayStop = true;
    }

    /** A lost lease is no reason to stop VMs that could be frozen. */
    private static @Nullable Limit excuseOf(SimHost host, Chances c) {
        // Peers fence a host that has neither an agent nor a VM, and a start that has hung may still finish there.
        if (!host.agent.isUp() && c.unclaimedVms.isEmpty()) {
            return Limit.AGENT_STALLED;
        }
        if (host.freezer.isTimedOut()) {
            return Limit.FROZEN;
        }
        return c.mayStop ? c.excuse : null;
    }

    /** The cell is about to stop these VMs. */
    void stopping(SimHost host, List<VmId> vms, String how) {
        List<VmId> lost = vms.stream().filter(vm -> !host.spares(vm)).toList();
        if (how.equals(FOR_ITS_DISK)) {
            cell.disks.oracle.stopping(host, vms);
            return;
        }
        if (!isOn || lost.isEmpty() || cell.disks.oracle.isBeingReset(host)) {
            return;
        }
        update();
        Chances chances = hosts.get(host);
        Limit excuse = chances == null ? null : excuseOf(host, chances);
        stopped += lost.size();
        if (excuse == null) {
            needless += lost.size();
            cell.oracle.broken("STOP", lost + " on " + host.id + " stopped by " + how + ", and no rule required it");
        } else {
            lost.forEach(vm -> cell.oracle.excuses.use(excuse, "stop of " + vm + " on " + host.id, vm));
        }
    }
}
