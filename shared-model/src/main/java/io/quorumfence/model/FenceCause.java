package io.quorumfence.model;

/**
 * Why one incarnation of a host is fenced although it has not died. To the protocol it is a silent host like any other,
 * so only operators need this: they must repair the cause, and not look for a hardware fault.
 *
 * @param kind one of the constants; a later release may add others
 * @param detail for an order, who gave it and why; otherwise empty
 */
public record FenceCause(HostId host, long counter, String kind, String detail) {
    /** An operator has run {@code qf host fence}. */
    public static final String ORDERED = "ordered";

    /** The disks of its VMs hang, and work on another host. */
    public static final String DISKS_HANG = "disks-hang";

    /** Its agent is away, and all its VMs have ended. */
    public static final String NO_AGENT = "no-agent";

    /** It lived, but reached neither a majority of the storages nor one of the hosts. */
    public static final String LEASE_LOST = "lease-ended";

    public static FenceCause of(HostId host, long counter, String kind) {
        return new FenceCause(host, counter, kind, "");
    }

    public static FenceCause ordered(HostId host, long counter, String by, String why) {
        return new FenceCause(host, counter, ORDERED, by + " (" + why + ")");
    }
}
