package io.quorumfence.agent.disk.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One image of a VM's disk: the top of its chain, or a backing image. The disk watch checks each, and names it to peers
 * when it asks whether they could run the VM.
 *
 * @param name an absolute path, or {@code POOL/IMAGE} for RBD
 * @param ids equal on all hosts that share it; empty if it is local
 * @param written whether the VM writes it. Another host needs only a copy of an image that is not written
 */
public record DiskSource(
        Kind kind,
        String name,
        List<String> ids,
        boolean written,
        @Nullable Ceph ceph) {
    public DiskSource {
        ids = List.copyOf(ids);
    }

    /** How a host finds out whether the image works. */
    public enum Kind {
        /** A file or a block device, which is read. */
        PATH,
        /** A device whose state DRBD reports. */
        DRBD,
        /** An image that qemu reaches through librbd. Each read costs a new client. */
        RBD,
        /** Anything else. Only the guest's own errors show. */
        OTHER
    }

    /**
     * How librbd connects. Texts are empty where the definition names nothing.
     *
     * @param secret the UUID of libvirt's secret, or its usage; never its value
     */
    public record Ceph(List<Monitor> monitors, String config, String user, String secret, String snapshot) {
        public Ceph {
            monitors = List.copyOf(monitors);
        }
    }

    /** A Ceph monitor; the port is empty for the default. */
    public record Monitor(String host, String port) {}
}
