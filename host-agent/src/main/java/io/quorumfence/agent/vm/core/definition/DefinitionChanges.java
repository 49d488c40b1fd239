package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.LocalCopy.Lineage;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells an owner's edit of a stored definition from an earlier definition that has come back while the agent did not
 * look, as from a backup. {@link LeftImages} judges the disks of either.
 */
final class DefinitionChanges {
    private static final int EARLIER_MAX = 16;

    private final UUID bootId;
    private final HostCatalog catalog;
    private final LeftImages left;

    /** The definitions that were there after a pause of the scans, until this host has taken note of them. */
    private final Set<VmId> unwatched = new HashSet<>();

    private @Nullable Set<VmId> changedBeforeWatch;
    /** The digests that the agent found at its start, of the definitions that this host has taken no note of yet. */
    private final Map<VmId, String> listed = new HashMap<>();

    private boolean isWatching;
    private boolean hasSeenThisBoot;

    DefinitionChanges(UUID bootId, HostCatalog catalog, LeftImages left) {
        this.left = left;
        this.bootId = bootId;
        this.catalog = catalog;
    }

    void remember(List<LocalCopy> saved) {
        hasSeenThisBoot |= saved.stream().anyMatch(copy -> copy.bootId().equals(bootId));
    }

    /** The agent has listed the definitions, and its first scan will follow. Only these differed from its notes. */
    void watchBegins(Map<VmId, Stored> stored, Set<VmId> changed) {
        stored.forEach((vm, definition) -> listed.put(vm, definition.digest()));
        changedBeforeWatch = changed;
    }

    void scanBegins(Scan scan) {
        if (!isWatching) {
            unwatched.addAll(changedBeforeWatch == null ? scan.stored().keySet() : changedBeforeWatch);
        }
        changedBeforeWatch = null;
        unwatched.retainAll(scan.stored().keySet());
        listed.keySet().retainAll(scan.stored().keySet());
        isWatching = true;
    }

    void scanFailed() {
        hasSeenThisBoot |= isWatching;
        isWatching = false;
        changedBeforeWatch = null;
    }

    /** Whether this host's note of the definition is from the latest scan, and no scan has failed since. */
    boolean isWatched(VmId vm) {
        return isWatching && !unwatched.contains(vm);
    }

    boolean hasSeenThisBoot() {
        return hasSeenThisBoot;
    }

    /** Whether no restore can have brought the definition since this host last noted it, or its absence. */
    boolean isOfThisBoot(VmId vm, @Nullable LocalCopy before) {
        if (before != null) {
            return before.bootId().equals(bootId);
        }
        return isWatched(vm) || catalog.isNewMember() || wasWatchedInThisBoot(vm);
    }

    /** A host whose VMs are all transient has no note of a definition to show it. */
    private boolean wasWatchedInThisBoot(VmId vm) {
        return hasSeenThisBoot
                || catalog.entries()
                        .vm(vm)
                        .filter(entry -> entry.at().bootId().equals(bootId))
                        .isPresent();
    }

    void noted(VmId vm) {
        unwatched.remove(vm);
        listed.remove(vm);
    }

    /** Whether an owner has made the changed definition from the one before. */
    boolean isEdit(VmId vm, @Nullable LocalCopy before, Stored stored) {
        Machine current = catalog.entries().described(vm).map(VmEntry::machine).orElse(null);
        if (current == null) {
            return before != null || isWatched(vm) || hasSeenThisBoot;
        }
        List<String> digests = catalog.currentDigests(vm);
        if (isWatched(vm) && digests.isEmpty()) {
            return true;
        }
        if (before == null) {
            // The agent itself may just have defined a transient VM.
            return isWatched(vm) || wasWatchedInThisBoot(vm) || current.stored().isEmpty();
        }
        if (!before.isMadeFrom(digests)
                && catalog.entries().vm(vm).filter(before::isEditOf).isEmpty()) {
            return isWatched(vm) && !keepsStaleDisk(before, stored, current);
        }
        // A commit brings an earlier definition back too.
        boolean mayBeCommit = left.isPivot(vm, stored.disks())
                ? before.bootId().equals(bootId)
                : left.writesLeftImage(vm, stored.disks());
        return isWatched(vm) || mayBeCommit || !before.lineageOrNone().earlier().contains(stored.digest());
    }

    /** An edit of an outdated definition makes it current only if it corrects the disks. */
    private static boolean keepsStaleDisk(LocalCopy before, Stored stored, Machine current) {
        List<String> kept =
                stored.disks().stream().filter(before.disks()::contains).toList();
        return KeptDefinitions.hasStaleDisk(kept, before.upkeepOrNone().pending(), current);
    }

    /**
     * The lineage of the definition that libvirt has now.
     *
     * @param isEdit it has changed by an {@link #isEdit edit}
     * @param isChosen an operator has stored it with {@code qf}, or the VM runs here
     */
    Lineage lineage(VmId vm, @Nullable LocalCopy before, Stored stored, boolean isEdit, boolean isChosen) {
        Lineage old = before == null ? Lineage.NONE : before.lineageOrNone();
        boolean isChanged = before == null || !before.digest().equals(stored.digest());
        List<String> earlier = new ArrayList<>(old.earlier());
        if (before != null && isChanged) {
            earlier.removeIf(digest -> digest.equals(stored.digest()) || digest.equals(before.digest()));
            earlier.add(0, before.digest());
        }
        List<String> kept = earlier.stream().limit(EARLIER_MAX).toList();
        List<String> current = catalog.currentDigests(vm);
        boolean isOwners = isChosen || (isChanged ? isEdit : old.base() != null);
        // A host that has lost its catalog learns only later whether the definition before an edit was the current one.
        String edited = before == null ? listed.get(vm) : old.base() == null && isEdit ? before.digest() : null;
        if (edited != null
                && !edited.equals(stored.digest())
                && !isChosen
                && (current.isEmpty() || current.contains(edited))) {
            return new Lineage(edited, kept, false);
        }
        if (current.isEmpty() && !isOwners) {
            return new Lineage(null, kept, false);
        }
        if (catalog.hasLostChanges() && isOwners && !isChosen && old.base() != null) {
            return new Lineage(old.base(), kept, false);
        }
        if (current.isEmpty() || current.contains(stored.digest())) {
            return new Lineage(stored.digest(), kept, false);
        }
        if (isChosen || (before == null && isEdit && replacesNothing(vm, stored))) {
            return new Lineage(current.get(0), kept, false);
        }
        if (before == null || (isChanged && !isEdit)) {
            return new Lineage(null, kept, false);
        }
        String base = current.contains(before.digest()) ? before.digest() : old.base();
        return new Lineage(base, kept, old.reported() && !isChanged);
    }

    /** A new definition repairs a VM that is down. That of a stopped VM has to keep its disks. */
    private boolean replacesNothing(VmId vm, Stored stored) {
        return catalog.entries().latestCopies(vm).stream()
                .allMatch(copy -> stored.disks().containsAll(copy.machine().disks()));
    }
}
