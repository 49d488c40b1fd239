package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What this host remembers about a definition that its libvirt has stored, to tell an owner's edit from an outdated
 * copy. It is kept on the host's disk.
 *
 * @param disks the needs of the disks that it writes
 * @param run the latest run of the VM on this host; 0 for none
 * @param basis how the VM was defined in the catalog when its owner wrote this copy; empty if that is not known
 * @param bootId the boot in which the copy was last seen
 * @param upkeep null in the file of an earlier release
 * @param lineage null in the file of an earlier release
 */
public record LocalCopy(
        VmId vm,
        String digest,
        List<String> disks,
        Standing standing,
        long run,
        String basis,
        UUID bootId,
        @Nullable Upkeep upkeep,
        @Nullable Lineage lineage) {
    /**
     * What it takes to keep a definition usable while its VM changes disks on another host.
     *
     * @param unique it has edits or autostart that the VM's current host lacks
     * @param pending disks that its owner has configured for the next start, and that the VM has not used
     * @param followed the disks from and to which the agent is updating it; empty if no update is due
     * @param passedOn the VM's current host has had this very definition, and so its pending disks
     */
    public record Upkeep(boolean unique, List<String> pending, List<String> followed, boolean passedOn) {
        public static final Upkeep NONE = new Upkeep(false, List.of(), List.of(), false);
    }

    /**
     * Where a definition comes from.
     *
     * @param base the digest of the catalog's version that it equals or was made from; null if there is none
     * @param earlier the digests of the definitions that this host had before, the latest first
     * @param reported the agent has told the catalog that it doubts this definition
     */
    public record Lineage(@Nullable String base, List<String> earlier, boolean reported) {
        public static final Lineage NONE = new Lineage(null, List.of(), false);
    }

    public Lineage lineageOrNone() {
        return Objects.requireNonNullElse(lineage, Lineage.NONE);
    }

    /** Whether it equals one of the definitions with these digests, or was made from one by edits. */
    public boolean isMadeFrom(List<String> digests) {
        String base = lineageOrNone().base();
        return digests.contains(digest) || (base != null && digests.contains(base));
    }

    /** Whether its owner wrote it on this host while the VM was defined as in this entry on another. */
    public boolean isEditOf(VmEntry entry) {
        return basis.equals(basis(entry));
    }

    public static String basis(VmEntry entry) {
        Machine machine = entry.machine();
        return machine == null ? entry.profile().needs().toString() : machine.stored() + machine.disks();
    }

    public boolean runsIn(UUID boot) {
        return standing == Standing.RUNNING && bootId.equals(boot);
    }

    public LocalCopy with(Lineage newLineage) {
        return new LocalCopy(vm, digest, disks, standing, run, basis, bootId, upkeep, newLineage);
    }

    public Upkeep upkeepOrNone() {
        return Objects.requireNonNullElse(upkeep, Upkeep.NONE);
    }

    public LocalCopy with(Standing newStanding, Upkeep newUpkeep) {
        return new LocalCopy(vm, digest, disks, newStanding, run, basis, bootId, newUpkeep, lineage);
    }

    /** The VM's past on this host. */
    public enum Standing {
        RUNNING,
        /** It ended here against its owner's will, or left a saved image. */
        LEFT_BEHIND,
        /** It never ran here, or its owner stopped it or moved it away. */
        SPARE
    }
}
