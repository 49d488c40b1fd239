package io.quorumfence.model.recovery;

import java.util.Optional;

/**
 * Why recovery itself has stopped a VM that is to run again, which decides when it restarts. Such a VM is
 * {@link VmEntry.State#LOST}.
 */
public enum PlannedStop {
    /** It restarts when the cell is up again. */
    CELL_SHUTDOWN,
    /** It restarts when its host is back in service. */
    MAINTENANCE,
    /** It restarts at once. */
    RESTART,
    /** An operator has ended the wait of a VM that went down with its host's shutdown. */
    RETRIED;

    public static Optional<PlannedStop> of(VmEntry entry) {
        return Optional.ofNullable(entry.profile().plannedStop());
    }

    /** Whether recovery has stopped the VM, and so owes it a start whatever its policy says about failures. */
    public static boolean owesStart(VmEntry entry) {
        return of(entry).filter(plan -> plan != RETRIED).isPresent();
    }

    public boolean marks(VmEntry entry) {
        return entry.profile().plannedStop() == this;
    }

    public VmProfile addedTo(VmProfile profile) {
        return profile.noting(profile.warnings(), this, profile.cameBackPaused());
    }

    public static VmProfile removedFrom(VmProfile profile) {
        return profile.noting(profile.warnings(), null, profile.cameBackPaused());
    }
}
