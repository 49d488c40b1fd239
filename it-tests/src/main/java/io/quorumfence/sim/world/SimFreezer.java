package io.quorumfence.sim.world;

import io.quorumfence.model.Claim;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import java.util.Objects;
import java.util.Set;

/** The packet filter of one host and the program that closes it. Behind it, VMs exist and cannot write. */
public final class SimFreezer {
    private static final long SECOND = 1_000 * SimCell.MILLI;
    /** The two waits that limits.md names. */
    private static final long LIMIT_NS = 300 * SECOND;

    private static final long GRACE_NS = 60 * SECOND;

    private final SimHost host;
    /** How often the program cannot verify that no write leaves. */
    public double failures;
    /** How much longer than usual the filter takes to open. */
    public long resumeLagNs;

    /** What the program finds in its way, although the agent's last check has passed; empty for nothing. */
    public String obstacle = "";

    public int resumes;

    private boolean marked;
    private long closedNs;
    private long returnedNs = Sightings.NEVER;
    /** VMs whose writes may wait behind the filter, even if their process has ended since. */
    private Set<VmId> queued = Set.of();

    SimFreezer(SimHost host) {
        this.host = host;
    }

    public boolean isClosed() {
        return host.cell.faults.isFiltered(host.index);
    }

    boolean isMarked() {
        return marked;
    }

    void freeze() {
        marked = true;
        int process = host.agent.process();
        host.after(host.cell.upTo(300 * SimCell.MILLI), () -> {
            if (!obstacle.isEmpty()) {
                marked = false;
                host.cell.oracle.stops.freezeFailed(host);
                host.agent.run(process, () -> host.agent.offer(new EffectObservation.FreezeRefused(obstacle)));
                return;
            }
            boolean frozen = !host.cell.chance(failures);
            if (frozen) {
                host.note("closes its packet filter");
                queued = Set.copyOf(host.vms.all());
                closedNs = host.cell.time.nowNs();
                host.cell.faults.filter(host.index, true);
                host.cell.disturb();
            } else {
                host.cell.oracle.stops.freezeFailed(host);
            }
            host.agent.run(process, () -> host.agent.offer(new EffectObservation.FreezeFinished(frozen, "")));
        });
    }

    /** The program outlives the agent that started it. */
    void resume() {
        int process = host.agent.process();
        host.after(resumeLagNs + host.cell.upTo(100 * SimCell.MILLI), () -> {
            host.note("opens its packet filter");
            checkUnproven();
            open();
            resumes++;
            returned();
            host.cell.disturb();
            host.agent.run(process, () -> host.agent.offer(new EffectObservation.ResumeFinished(true, "")));
        });
    }

    private void checkUnproven() {
        CellRecord record = Objects.requireNonNull(host.cell.oracle.latest());
        boolean proven = record.standingClaimOn(host.id, Objects.requireNonNull(host.tmpfs.incarnation))
                .filter(Claim::isProven)
                .isPresent();
        if (proven && queued.stream().anyMatch(vm -> !host.spares(vm))) {
            host.cell.oracle.broken("I1", host.id + " is proven, and lets out the writes of " + queued);
        }
    }

    void open() {
        marked = false;
        if (isClosed()) {
            host.cell.faults.filter(host.index, false);
        }
    }

    /** The host has a lease again after it lost one. */
    void returned() {
        returnedNs = host.cell.time.nowNs();
    }

    /** Whether the host has just got a lease again, and waits for peers that may still be frozen. */
    boolean awaits(SimHost peer) {
        return host.config.freezes()
                && host.cell.time.nowNs() - returnedNs < GRACE_NS
                && host.cell.oracle.sightings.lastHeard(peer.index, host.index) < returnedNs + SECOND;
    }

    /** Whether the host has waited for a resume as long as it may. */
    boolean isTimedOut() {
        return isClosed() && host.cell.time.nowNs() - closedNs > LIMIT_NS - 5 * SECOND;
    }

    void look() {
        if (isClosed() && host.cell.time.nowNs() - closedNs > LIMIT_NS + host.cell.endNs(host) + SECOND) {
            host.cell.oracle.broken("I7", host.id + " stays behind its packet filter, and is not reset");
        }
    }
}
