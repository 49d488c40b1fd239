package io.quorumfence.bench.peers;

/** A column of the comparison: an HA system on its defaults, or tuned for speed. */
public enum Setup {
    QUORUMFENCE("Quorumfence"),
    PACEMAKER("Pacemaker"),
    SBD("Pacemaker + SBD"),
    SANLOCK("sanlock"),
    QUORUMFENCE_TUNED("Quorumfence, tuned"),
    PACEMAKER_TUNED("Pacemaker, tuned"),
    SBD_TUNED("Pacemaker + SBD, tuned"),
    SANLOCK_TUNED("sanlock, tuned");

    private final String title;

    Setup(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    boolean isOurs() {
        return this == QUORUMFENCE || this == QUORUMFENCE_TUNED;
    }

    /** Pacemaker restarts nothing without a fence device, and SBD and sanlock never use a BMC. */
    public boolean takesPartIn(Fault fault) {
        return switch (this) {
            case QUORUMFENCE, QUORUMFENCE_TUNED -> true;
            case PACEMAKER, PACEMAKER_TUNED -> !fault.lacksBmc();
            case SBD, SBD_TUNED, SANLOCK, SANLOCK_TUNED ->
                fault != Fault.POWER_LOSS && fault != Fault.POWER_LOSS_SLOW_STORAGE_NO_BMC && takesPartOnCeph(fault);
        };
    }

    /** sanlock's leases need file disks here, and the lab's SBD devices would not stall with a Ceph on the hosts. */
    private boolean takesPartOnCeph(Fault fault) {
        return !fault.isOnCeph() || (fault == Fault.POWER_LOSS_CEPH && (this == SBD || this == SBD_TUNED));
    }

    HaSystem system(Fault fault) {
        return fault.isOnCeph() ? new OnCeph(onFiles(fault), fault == Fault.POWER_LOSS_CEPH_ON_HOSTS) : onFiles(fault);
    }

    private HaSystem onFiles(Fault fault) {
        boolean bmc = !fault.lacksBmc();
        return switch (this) {
            case QUORUMFENCE -> new Quorumfence(false, bmc);
            case QUORUMFENCE_TUNED -> new Quorumfence(true, bmc);
            case PACEMAKER -> new Pacemaker(false, false);
            case PACEMAKER_TUNED -> new Pacemaker(true, false);
            case SBD -> new Pacemaker(false, true);
            case SBD_TUNED -> new Pacemaker(true, true);
            case SANLOCK -> new Sanlock(10);
            case SANLOCK_TUNED -> new Sanlock(2);
        };
    }
}
