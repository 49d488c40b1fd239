package io.quorumfence.sim.world;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The hosts' paths to the storage of the VMs' disks. Where it is on, each agent runs the production disk watch. */
public final class SimDiskPaths {
    private static final long LOOK_NS = 250 * SimCell.MILLI;

    /** What a host gets from the storage. */
    public enum Path {
        WELL,
        FAILS,
        HANGS,
        /** Reads work. */
        FULL,
        /** DRBD has no quorum and holds the requests. */
        FROZEN
    }

    private final SimCell cell;
    private final Map<SimHost, SimGuestDisks> hosts = new HashMap<>();
    final DiskStopWatch oracle;
    private boolean isOn;
    Optional<Duration> lostAfter = Optional.empty();
    /** False for {@code selfFence.hangingDisks: alert}; set it before {@link #turnOn}. */
    public boolean resetsHosts = true;

    /** In a cell without recovery, whether a cloud would restart the VMs. */
    public boolean cloudAccepts = true;
    /** How much longer than other calls a report of a host without storage is under way. */
    public long reportDelayNs;

    SimDiskPaths(SimCell cell) {
        this.cell = cell;
        oracle = new DiskStopWatch(cell);
    }

    /** Starts the watches. Without a {@code lostAfter} they only alert and resume. */
    public void turnOn(Optional<Duration> after) {
        isOn = true;
        lostAfter = after;
        cell.hosts().stream().filter(host -> host.agent.isUp()).forEach(this::agentStarted);
        look();
    }

    public boolean isOn() {
        return isOn;
    }

    /** VMs that were stopped for their disks. */
    public int stops() {
        return oracle.stops;
    }

    /** Whether the disk of one of the host's VMs has lately failed or hung. */
    boolean mayMigrateBeforeReset(SimHost host) {
        return isOn && resetsHosts && oracle.hasJustLackedDisk(host);
    }

    public SimGuestDisks of(SimHost host) {
        return hosts.computeIfAbsent(host, SimGuestDisks::new);
    }

    void agentStarted(SimHost host) {
        if (isOn) {
            of(host).watch = new SimDiskWatch(host);
        }
    }

    private void look() {
        cell.time.after(LOOK_NS, () -> {
            cell.hosts().forEach(host -> of(host).runGuests());
            oracle.look();
            look();
        });
    }
}
