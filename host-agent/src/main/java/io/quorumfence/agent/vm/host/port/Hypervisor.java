package io.quorumfence.agent.vm.host.port;

import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the VMs of this host. One thread makes all calls but {@link #connect}. The defaults suit a hypervisor that
 * stores no definitions.
 */
public interface Hypervisor {
    /**
     * An active VM.
     *
     * @param id differs between two starts
     * @param settled false while it starts or is handed over in a migration
     * @param migrated a migration has brought it
     * @param mark names the migration that has brought it, until it may run here. While paused, it is then not settled
     */
    record Active(long id, boolean settled, boolean migrated, Optional<Handover.Mark> mark) {
        public Active(long id, boolean settled) {
            this(id, settled, false, Optional.empty());
        }
    }

    /**
     * A definition that this host has stored.
     *
     * @param disks the needs of the disks that it writes
     * @param saved whether the host also has a saved image of the VM's memory
     */
    record Stored(String name, String digest, List<String> disks, boolean saved, boolean autostart) {
        public Stored(String name, String digest, List<String> disks, boolean saved) {
            this(name, digest, disks, saved, false);
        }
    }

    /**
     * A VM's definition, and the part of it that is no secret.
     *
     * @param parts with only those ids that the definition itself gives
     * @param stored the digest of its stored definition; empty for a transient VM
     * @param blockJob a copy or commit that may switch a disk; empty if there is none
     * @param backupFiles the paths of the scratch and target files of its backup job
     * @param files those that show a later change
     */
    record Description(
            Definition definition,
            VmProfile profile,
            List<Part> parts,
            String stored,
            String blockJob,
            Set<String> backupFiles,
            List<WatchedFile> files) {
        public Description(Definition definition, VmProfile profile, List<Part> parts, String stored, String blockJob) {
            this(definition, profile, parts, stored, blockJob, Set.of(), List.of());
        }

        public Description(Definition definition, VmProfile profile) {
            this(definition, profile, List.of(), "", "");
        }
    }

    /**
     * One start by recovery.
     *
     * @param stored the digest that this host's stored definition must still have; empty if it must have none
     * @param keepsStored leave that definition as it is. Otherwise it is backed up and replaced
     * @param firmware which of the host's own files stay
     * @param ejected the needs of removable media to leave out
     * @param resumes this host's saved image of the VM is its latest state, so it starts from that
     */
    record Launch(
            VmId vm,
            Definition definition,
            String stored,
            boolean keepsStored,
            LocalFirmware firmware,
            Set<String> ejected,
            boolean resumes,
            LastEnd lastEnd) {}

    /** A qemu that has failed may have left locks behind. A lock on a stopped VM's disk is somebody else's. */
    enum LastEnd {
        STOP,
        FAILURE_HERE,
        FAILURE_ELSEWHERE
    }

    /**
     * Where the hypervisor has something.
     *
     * @param path empty unless it is a file or device
     */
    record Place(String path, List<String> ids) {
        /** The hypervisor could not tell whether it has it. */
        public static final Place UNKNOWN = new Place("", List.of("unknown"));
    }

    /**
     * libvirt's statistics of one outgoing migration. qemu sends memory in passes: first all of it, then what the
     * guest has changed during the previous pass.
     *
     * @param totalBytes 0 while the destination prepares for the VM
     * @param remainingBytes what is left of the current pass; it falls to almost 0 in every pass
     * @param pass how often qemu has looked for changed memory; 1 during the first pass
     * @param allowedPauseMs qemu switches over once it can send the rest within this time
     * @param elapsedMs since libvirt began the job
     */
    record MigrationJob(
            State state,
            long totalBytes,
            long remainingBytes,
            long sentBytes,
            long dirtyBytesPerSecond,
            long pass,
            int throttlePercent,
            long allowedPauseMs,
            long elapsedMs) {
        /** qemu's allowed pause, unless somebody sets another. */
        public static final long DEFAULT_PAUSE_MS = 300;

        /** How far the migration is. Only {@link #COPYING} comes with statistics. */
        public enum State {
            /** libvirt has not answered. */
            UNKNOWN,
            /** The VM has no outgoing migration, or not yet. */
            NONE,
            COPYING,
            /** The guest is paused for the switch-over. */
            SWITCHING
        }

        /** Without statistics. */
        public static MigrationJob of(State state) {
            return new MigrationJob(state, 0, 0, 0, 0, 0, 0, 0, 0);
        }
    }

    /** The host was not ready for a start, which says nothing about the VM. */
    final class NotReady extends IOException {
        private static final long serialVersionUID = 1;

        public NotReady(String reason) {
            super(reason);
        }
    }

    /** Somebody has aborted a migration, which says nothing about its destination. */
    final class Aborted extends IOException {
        private static final long serialVersionUID = 1;

        public Aborted(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Why a VM ended. */
    enum End {
        /** Its guest has shut down. */
        STOPPED,
        MIGRATED,
        /** Its memory is in a file. */
        SAVED,
        CRASHED,
        /** Stopped by force, or reverted to a snapshot. */
        DESTROYED
    }

    /** What brings a guest to its end. */
    enum StopMeans {
        /** It first only resumes or wakes a guest that could not notice it. */
        POWER_BUTTON,
        GUEST_AGENT,
        ABORT_MIGRATION,
        DESTROY
    }

    /** A connection for one job. Its calls have no time limit: when one returns, the hypervisor is done with it. */
    interface Session extends AutoCloseable {

        /** Returns the id of the new run. A start that fails deletes nothing that the VM needs. */
        long start(Launch launch) throws IOException;

        /** Live-migrates the VM over this address. It arrives paused, with metadata that names the handover. */
        void migrate(Handover handover, MigrationRoute route, String address, ConsoleAddresses consoles)
                throws IOException;

        /**
         * Finds volumes, CPU models and whatever else only the hypervisor knows. What it lacks is left out.
         *
         * @param refresh refresh a pool that does not list a volume
         */
        default Map<String, Place> locate(Set<String> needs, boolean refresh) {
            return Map.of();
        }

        /** Carries out an action that changes a domain. */
        default void apply(HostAction action) throws IOException {
            if (action instanceof HostAction.Receive) {
                throw new IOException("this hypervisor stores no definitions");
            }
        }

        /** Deletes an active VM's checkpoints whose bitmaps are missing or inconsistent, and returns their names. */
        default List<String> dropBrokenCheckpoints(VmId vm) throws IOException {
            return List.of();
        }

        /** Does nothing unless the VM is still in this run. Only {@link StopMeans#DESTROY} waits for its end. */
        void stop(VmId vm, long id, StopMeans means) throws IOException;

        @Override
        void close();
    }

    Map<VmId, Active> list() throws IOException;

    /** The stored definitions as of the latest list. */
    default Map<VmId, Stored> stored() throws IOException {
        return Map.of();
    }

    /** Describes an active VM as it runs, and another one as it is stored. Empty if it has gone since it was listed. */
    Optional<Description> describe(VmId vm);

    /** Puts firmware state in place for a start that somebody else has begun. Any thread; it waits for the disk. */
    default void installFirmware(VmId vm, FirmwareToStart state) throws IOException {}

    /** Makes the next description of the VM a fresh one. Any thread. */
    default void invalidate(VmId vm) {}

    /** Why a VM that was missing from the latest list ended, if that is known yet. */
    Optional<End> endOf(VmId vm, String name);

    /** These files of firmware state as they are now, without those that are gone. Any thread. */
    default List<Definition.SealedFile> readAgain(List<Definition.SealedFile> files) {
        return List.of();
    }

    /** Whether a VM without a process is known to have crashed. Any thread; it does not call the hypervisor. */
    default boolean hasCrashed(String name) {
        return false;
    }

    /** Why it would refuse some of these definitions, as far as it has been asked yet. One thread of its own. */
    default Map<String, String> refusals(Set<String> definitions) throws IOException {
        return Map.of();
    }

    /** As whom it runs a VM that names nobody else, as {@code USER:GROUP}; empty if that is unknown. Any thread. */
    default Optional<String> qemuUser() {
        return Optional.empty();
    }

    /** The networks and secrets of this host, named as in {@link VmProfile#needs}, or {@link #unknown}. */
    Set<String> resources();

    /** Stands for all resources of this need's kind while the hypervisor cannot list them. */
    static String unknown(String need) {
        return "unknown " + need.split(" ", 2)[0];
    }

    /** Whether a hook other than ours runs before each start, and may make a bridge or volume for it. */
    default boolean hasSiteHook() {
        return false;
    }

    /** The way to guests and migrations, which only libvirt has. */
    default Optional<HostVms> libvirt() {
        return Optional.empty();
    }

    Session connect() throws IOException;

    /** {@link Session#locate}, on a connection of its own. Any thread. */
    default Map<String, Place> places(Set<String> needs, boolean refresh) throws IOException {
        try (Session session = connect()) {
            return session.locate(needs, refresh);
        }
    }
}
