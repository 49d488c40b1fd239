package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Runs the VMs of this host. One thread makes all calls but {@link #connect}. */
public interface Hypervisor {
    /**
     * An active VM.
     *
     * @param id differs between two starts
     * @param settled false while it starts or is handed over in a migration
     */
    record Active(long id, boolean settled) {}

    /** A VM's definition, and the part of it that is no secret. */
    record Description(Definition definition, VmProfile profile) {}

    /** Why a VM ended. */
    enum End {
        /** Shut down or destroyed. */
        STOPPED,
        /** Migrated or saved: its memory lives on elsewhere. */
        MOVED,
        CRASHED
    }

    /** A connection for one job. Its calls have no time limit: when one returns, the hypervisor is done with it. */
    interface Session extends AutoCloseable {
        /** Returns the id of the new run. */
        long start(Definition definition) throws IOException;

        /** Live-migrates to the libvirt daemon at the URI, and sends the guest's memory to the address. */
        void migrate(VmId vm, String uri, String address, boolean unsafe) throws IOException;

        @Override
        void close();
    }

    Map<VmId, Active> list() throws IOException;

    /** Empty if it has ended since it was listed. */
    Optional<Description> describe(VmId vm);

    /** Why a VM that was missing from the latest list ended, if that is known yet. */
    Optional<End> endOf(VmId vm, String name);

    /** The networks, pools and secrets of this host, named as in {@link VmProfile#needs}. */
    Set<String> resources();

    /** Whether an enforcing hook checks the starts of other software. */
    default boolean gatesEveryStart() {
        return false;
    }

    Session connect() throws IOException;
}
