package io.quorumfence.sim.schedule;

import io.quorumfence.sim.schedule.Fault.Kind;
import io.quorumfence.sim.world.SimBackup;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * In a cell with recovery, the first host is away while its VM changes, or goes back to a backup. It may then boot
 * before the others. Drawn from its own sequence.
 */
final class AbsenceDraw {
    private static final long SALT = 0x18da_0ce0_0000_0001L;
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;
    /** Until a simulated host that shuts down is off. */
    private static final long SHUTDOWN_NS = 5 * SECOND_NS;

    private final SplittableRandom random;
    private final int hosts;
    private final List<Fault> faults = new ArrayList<>();
    private long atNs = Schedule.WARM_UP_NS;

    AbsenceDraw(long seed, int hosts) {
        random = new SplittableRandom(seed ^ SALT);
        this.hosts = hosts;
    }

    /** Empty for all but one of so many seeds. */
    List<Fault> faults(int seeds) {
        switch (random.nextInt(2 * seeds)) {
            case 0 -> away();
            case 1 -> restored();
            default -> {}
        }
        return faults;
    }

    private void away() {
        next(Kind.VM_STOPS, 0, 0, 0);
        int leaves = faults.size();
        next(Kind.HOST_SHUT_DOWN, 0, 0, 1);
        atNs += SHUTDOWN_NS;
        next(Kind.STOPPED_VMS_STARTED, 0, 0, 0);
        atNs += 3 * SECOND_NS;
        for (int host = 1; host < hosts; host++) {
            change(host);
        }
        returns(leaves);
    }

    private void restored() {
        next(Kind.HOST_BACKED_UP, 0, 0, 0);
        change(0);
        if (random.nextBoolean()) {
            next(Kind.VM_STOPS, 0, 0, 0);
        }
        if (random.nextInt(3) == 0) {
            next(Kind.VM_EDITED, 0, 0, 0);
        } else if (faults.get(faults.size() - 1).kind() == Kind.VM_STOPS && atNs % 2 == 0) {
            // It draws no number, so the seeds without it stay as they are.
            faults.add(new Fault(Kind.VM_DELETED, atNs + SECOND_NS / 2, 0, 0, 0));
            atNs += 2 * SECOND_NS;
        }
        int leaves = faults.size();
        next(Kind.HOST_RESTORED, 0, 0, random.nextInt(SimBackup.OwnFiles.values().length));
        returns(leaves);
    }

    private void change(int host) {
        next(random.nextBoolean() ? Kind.SNAPSHOT : Kind.BLOCK_JOB, SimCell.MILLI, host, random.nextInt(2));
    }

    /** Ends the absence that the fault with this index has begun. */
    private void returns(int leaves) {
        atNs += random.nextLong(4 * SECOND_NS);
        if (random.nextInt(3) > 0) {
            for (int host = 1; host < hosts; host++) {
                faults.add(new Fault(Kind.HOST_SHUT_DOWN, atNs, 30 * SECOND_NS, host, 1));
            }
            atNs += 3 * SECOND_NS;
        }
        Fault gone = faults.get(leaves);
        faults.set(leaves, new Fault(gone.kind(), gone.atNs(), atNs - gone.atNs() + 1, 0, gone.other()));
        atNs += SHUTDOWN_NS + random.nextLong(12 * SECOND_NS);
        next(Kind.STORED_START, 0, 0, 0);
        next(Kind.STOPPED_VMS_STARTED, SECOND_NS, 0, 0);
    }

    private void next(Kind kind, long forNs, int host, int other) {
        atNs += SECOND_NS + random.nextLong(3 * SECOND_NS);
        faults.add(new Fault(kind, atNs, forNs, host, other));
    }

    /** {@link Kind#HOST_RESTORED} finds the host without power. */
    static void happen(SimCell cell, SimHost host, Fault fault) {
        SimRecovery recovery = Objects.requireNonNull(cell.recovery);
        switch (fault.kind()) {
            case HOST_BACKED_UP -> recovery.backUp(host);
            case HOST_RESTORED ->
                recovery.lastBackup(host)
                        .ifPresent(backup -> backup.restore(SimBackup.OwnFiles.values()[fault.other()]));
            default ->
                cell.oracle.fates.lastHosts().keySet().stream()
                        .filter(cell.oracle.fates::isStoppedByOwner)
                        .forEach(recovery::askToStart);
        }
    }
}
