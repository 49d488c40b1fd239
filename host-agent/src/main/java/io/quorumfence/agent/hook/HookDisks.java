package io.quorumfence.agent.hook;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;

/** Keeps libvirt from starting a VM on a disk that another VM uses. The hook's threads call it. */
public interface HookDisks {

    /** Identifies a file faster than a look at its mount can. */
    interface Resolver {
        /** A file's path without symbolic links, a block device's {@code MAJOR:MINOR}, or else an empty text. */
        String resolve(String path) throws IOException;
    }

    /** What the waiting hook can tell. Calls block until its deadline at most. */
    interface Start extends Resolver {
        String xml() throws IOException;
    }

    /**
     * Why the start must be refused. May block for some seconds.
     *
     * @param incoming the start receives a live migration
     * @throws IOException if the VM's disks cannot be identified
     */
    Optional<String> refusal(VmId vm, boolean incoming, Start start) throws IOException, InterruptedException;

    /** This host now owns the VM, whose start is no migration. May hold that start up for the limit. */
    default void admitted(VmId vm, long limitNs) {}

    /** libvirt has ended the VM's qemu, or has given its start up. */
    void released(VmId vm);
}
