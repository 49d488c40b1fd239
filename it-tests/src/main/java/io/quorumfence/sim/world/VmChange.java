package io.quorumfence.sim.world;

import java.util.Arrays;
import java.util.function.BooleanSupplier;

/** One thing that really happened to a VM, and how far the news of it must have spread. */
final class VmChange {
    static final long NEVER = Long.MAX_VALUE;

    /** What happened. */
    enum Kind {
        /** It was started on the host, or migrated there. */
        RUN,
        SNAPSHOT,
        JOB,
        /** A block job switched its disk. */
        PIVOT,
        EDIT,
        /** A change that makes no start wrong, such as that of autostart. */
        DETAIL,
        STOP,
        UNDEFINE
    }

    final Kind kind;
    final SimHost host;
    final VmSpec spec;
    final long atNs;
    final int boot;

    /** Whether the host's libvirt still shows it. */
    final BooleanSupplier isVisible;

    /** By host: since when it must have the change itself, as opposed to a beat's mark. */
    final long[] fedNs;

    /** By host: it has read a beat that must have carried the mark, or a stand-in must have reported the change. */
    final boolean[] isMarked;

    /** By host: its files went back after the change, and no beat has named the VM to it since. */
    final boolean[] isNameless;
    /** By host: since when it lacks the change that it had, because its files went back to a backup. */
    final long[] lostNs;

    /** After this undefine, another host still has the same definition, from which an operator may start the VM. */
    boolean leavesSpare;

    /** This run has come from another host by a live migration. */
    boolean isMigration;

    long visibleSinceNs;
    int noticedInBoot = -1;

    /** The VM ended, or its host rebooted, before an agent there had seen it. */
    boolean isNoticedAfterEnd;

    VmChange(Kind kind, SimHost host, VmSpec spec, BooleanSupplier isVisible) {
        this.kind = kind;
        this.host = host;
        this.spec = spec;
        this.isVisible = isVisible;
        atNs = host.cell.time.nowNs();
        boot = host.boots;
        visibleSinceNs = atNs;
        fedNs = new long[host.cell.size()];
        isMarked = new boolean[fedNs.length];
        isNameless = new boolean[fedNs.length];
        Arrays.fill(fedNs, NEVER);
        lostNs = fedNs.clone();
    }

    boolean isNoticed() {
        return fedNs[host.index] != NEVER;
    }

    boolean isFedTo(SimHost reader) {
        return fedNs[reader.index] != NEVER && lostNs[reader.index] == NEVER;
    }

    boolean isKnownTo(SimHost reader) {
        return isFedTo(reader) || isMarked[reader.index];
    }

    boolean endsTheWish() {
        return kind == Kind.STOP || kind == Kind.UNDEFINE;
    }

    @Override
    public String toString() {
        return kind + " on " + host.id + " at " + atNs / SimCell.MILLI + " ms: " + spec;
    }
}
