package io.quorumfence.sim.table;

import io.quorumfence.model.Claim;
import io.quorumfence.model.PermitStage;
import io.quorumfence.record.CellRecord;
import io.quorumfence.sim.world.Obstacles;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Decides when a run may end: once no lease or deadline is pending, or the longest has passed without an effect. */
final class Settling {
    /** Longer than the three leases after which peers give up a host without an agent, and a lease more. */
    private static final long QUIET_NS = 40 * Site.SECOND;

    /**
     * Longer than a lone host's lease with its proof (234 s), {@code lostAfter} and an operator's request (180 s), and
     * the planner's wait for a host that powers off (300 s).
     */
    private static final int LONGEST_DEADLINE_SECONDS = 310;

    /** A host that has not renewed for half of its ordinary lease may never renew again. */
    private static final long RENEWAL_NS = 5 * Site.SECOND;

    private final SimCell cell;
    private final VmLog vms;
    private final long[] expiryNs;
    private final long[] renewedNs;
    private List<Object> situation = List.of();

    /** The last change, or the last one that is planned. */
    private long changeNs;

    Settling(SimCell cell, VmLog vms) {
        this.cell = cell;
        this.vms = vms;
        expiryNs = new long[cell.size()];
        renewedNs = new long[cell.size()];
    }

    /** A fault begins or ends, or an operator acts, after so many seconds. */
    void expectChange(int seconds) {
        changeNs = Math.max(changeNs, cell.time.nowNs() + seconds * Site.SECOND);
    }

    /** Call it every second. */
    boolean isOver() {
        CellRecord record = Objects.requireNonNull(cell.oracle.latest());
        List<Object> now = new ArrayList<>(List.of(vms.changes(), record.hosts()));
        now.add(record.claims().stream().filter(Claim::isProven).count());
        for (SimHost host : cell.hosts()) {
            now.add(List.of(host.powered, host.up, host.agent.process()));
            if (expiryNs[host.index] != host.keeper.expiryNs()) {
                expiryNs[host.index] = host.keeper.expiryNs();
                renewedNs[host.index] = cell.time.nowNs();
            }
        }
        if (!now.equals(situation)) {
            situation = now;
            expectChange(0);
        }
        long quietNs = cell.time.nowNs() - changeNs;
        return quietNs >= LONGEST_DEADLINE_SECONDS * Site.SECOND || (quietNs >= QUIET_NS && !isPending(record));
    }

    private boolean isPending(CellRecord record) {
        return vms.down() > 0
                || cell.hosts().stream().anyMatch(host -> host.powered && isPending(host))
                || new Obstacles(cell, record).unproven().findAny().isPresent()
                || record.claims().stream().anyMatch(Claim::isOpen)
                || record.permits().stream().anyMatch(permit -> permit.stage() == PermitStage.GRANTED);
    }

    private boolean isPending(SimHost host) {
        return !host.up
                || host.isFrozen()
                || host.resetting
                || (host.agent.isUp() && !host.agent.isResponsive())
                || (host.keeper.isBounded() && cell.time.nowNs() - renewedNs[host.index] > RENEWAL_NS)
                || host.vms.all().stream().anyMatch(host.vms::isArriving);
    }
}
