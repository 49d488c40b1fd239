package io.quorumfence.sim.schedule;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGuests;
import io.quorumfence.sim.world.SimHardware;
import java.util.Optional;

/**
 * One thing that goes wrong. Plain data, so that a schedule can be printed, cut down and run again.
 *
 * @param atNs true time from the schedule's start
 * @param forNs how long it lasts; {@link #FOR_GOOD} when it is not undone before the end
 * @param host index of the host it strikes
 * @param other second index where the kind needs one: a peer, a storage, a plane, a count of commands, a change
 * @param aim the deadline beside which it strikes, looked up {@code atNs}; empty when it strikes just then
 */
public record Fault(Kind kind, long atNs, long forNs, int host, int other, Optional<Aim> aim) {
    public Fault(Kind kind, long atNs, long forNs, int host, int other) {
        this(kind, atNs, forNs, host, other, Optional.empty());
    }

    public static final long FOR_GOOD = Long.MAX_VALUE / 4;

    /** What goes wrong. */
    public enum Kind {
        POWER_LOSS,
        AGENT_CRASH,
        JVM_PAUSE,
        FREEZE,
        KEEPER_STOP,
        KEEPER_DEATH,
        /** Both ways, to everybody, on one plane. */
        PLANE_CUT,
        /** Every plane and every storage. */
        ISOLATION,
        NETWORK_CUT,
        /** One way, to one peer, on every plane. */
        DEAF_TO_PEER,
        PEER_PAIR_CUT,
        STORAGES_HANG,
        STORAGE_HANGS,
        STORAGE_HANGS_FOR_ALL,
        STORAGE_FAILS,
        STORAGE_SLOW,
        LANE_DEATH,
        LIBVIRT_HANGS,
        VM_IN_D_STATE,
        SHELL_OPEN,
        SHELL_SHUT,
        JOURNAL_BROKEN,
        JOURNAL_SLOW,
        VM_STOPS,
        LOSSY,
        DUPLICATES,
        SLOW_NETWORK,
        TORN_READS,
        /** An operator edits agent.yaml and restarts the agent. */
        CONFIG_CHANGE,
        /** The same on every host, one after the other. */
        ROLLING_CHANGE,
        /** An agent is told to end, and its successor comes a while later. */
        UPGRADE,
        /** An operator gives back the newest open permit, whoever may be about to use it. */
        PERMIT_ENDED,
        /** An operator sees that it has no power, and tells every agent that the incarnation on his screen is dead. */
        CONFIRM_DEAD,
        /** A storage as it is now comes back later: a snapshot, a restored backup. */
        STORAGE_GOES_BACK,
        /** From now on its clock runs at an edge of what is allowed: -1, 0 or 1 times rho. */
        CLOCK_RATE,
        /** An operator switches its reaction off, and on again afterwards. */
        DISARM,
        /** Somebody starts a VM there and asks nobody; only where a hook asks. */
        RAW_START,
        /** Somebody migrates one of its VMs to another host; only where hooks ask. */
        MIGRATION,
        /** An operator asks this host's agent that a VM is of class ignore, or protected again. */
        VM_IGNORED,
        VM_PROTECTED,
        /** The same as DISARM, of all hosts at once. */
        CELL_DISARMED,
        /** An operator calls a host dead that has power. */
        WRONG_WORD,
        /** An operator lets a host take VMs again that waits for it, or for nobody. */
        RELEASE,
        /** An operator lists all hosts in this one's agent.yaml, and reloads it. */
        MEMBERS_LISTED,
        /** An operator asks this host's agent that another host joins the cell, or leaves it. */
        HOST_ADDED,
        HOST_REMOVED,
        /** An operator reboots it, or has it off for a while; mostly after its VMs have ended. */
        HOST_SHUT_DOWN,
        /** The first host from this one on that runs no VM loses its power. */
        EMPTY_HOST_DIES,
        /** Each storage request of the host takes {@code other} ms longer, also after the faults have ended. */
        LATENCY,
        LATENCY_FOR_ALL,
        /** From here on, only in a cell with recovery. An owner takes an external snapshot of a VM of the host. */
        SNAPSHOT,
        /** A block copy or commit, which switches the disk at its end. */
        BLOCK_JOB,
        /** An owner defines a VM there with another disk; one that is down, if there is any. */
        VM_EDITED,
        /** An owner undefines a VM, and a new one takes its disk. */
        VM_DELETED,
        VM_CRASHES,
        /** The guest of a VM of the host gets into the {@link SimGuests.Condition} with the number {@code other}. */
        GUEST_AILS,
        /** The host has the {@link SimHardware.Defect} with the number {@code other}. */
        HOST_DEGRADED,
        ALL_HOSTS_DEGRADED,
        /** Its carrier comes and goes every {@code other} seconds. */
        UPLINK_FLAPS,
        /** Somebody starts every definition that the host has stored; only where a hook asks. */
        STORED_START,
        /** An operator runs {@code qf vm start} for each VM that its owner has stopped. */
        STOPPED_VMS_STARTED,
        HOST_BACKED_UP,
        /** It loses its power, and goes back to its backup with the {@code SimBackup.OwnFiles} number {@code other}. */
        HOST_RESTORED,
        /** An operator puts all hosts on hold for {@code other} ms; 0 releases them. */
        HOLD,
        /** Its agent ends, and is not started when the faults end. */
        AGENT_STAYS_AWAY,
        /** Its agent hangs on the system disk, and cannot be killed. */
        AGENT_HANGS,
        /** An operator replaces the first {@code other} quorum storages. */
        STORAGE_CHANGE,
        /** From here on, only with {@code --commands}. {@code CommandDraw} says what the fields of these mean. */
        QF_START,
        QF_SHUTDOWN,
        QF_STOP,
        QF_MIGRATE,
        VIRSH_START,
        VIRSH_DESTROY,
        VIRSH_MIGRATE
    }

    @Override
    public String toString() {
        String span = forNs == FOR_GOOD ? "for good" : "for " + forNs / SimCell.MILLI + " ms";
        String at = " at " + atNs / SimCell.MILLI + " ms "
                + aim.map(one -> one + " ").orElse("");
        return kind + " h" + (host + 1) + "/" + other + at + span;
    }
}
