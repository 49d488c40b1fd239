package io.quorumfence.model.recovery;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why recovery itself has stopped a VM that is to run again, which decides when it restarts.
 *
 * <p>Older releases cannot read a new state, and drop a new field when they relay an entry. So such a VM is
 * {@link VmEntry.State#LOST}, and has one of these texts among its {@link VmProfile#warnings}. They must never change.
 */
public enum PlannedStop {
    /** It restarts when the cell is up again. */
    CELL_SHUTDOWN("it was shut down with the cell"),
    /** It restarts when its host is back in service. */
    MAINTENANCE("it was shut down for the maintenance of its host"),
    /** It restarts at once. */
    RESTART("it was shut down for a restart"),
    /** An operator has ended the wait of a VM that went down with its host's shutdown. */
    RETRIED("it no longer waits for its host");

    private final String text;

    PlannedStop(String text) {
        this.text = text;
    }

    public static Optional<PlannedStop> of(VmEntry entry) {
        List<String> warnings = entry.profile().warnings();
        return warnings.isEmpty()
                ? Optional.empty()
                : Stream.of(values())
                        .filter(plan -> warnings.contains(plan.text))
                        .findFirst();
    }

    /** Whether recovery has stopped the VM, and so owes it a start whatever its policy says about failures. */
    public static boolean owesStart(VmEntry entry) {
        return of(entry).filter(plan -> plan != RETRIED).isPresent();
    }

    public boolean marks(VmEntry entry) {
        return entry.profile().warnings().contains(text);
    }

    public VmProfile addedTo(VmProfile profile) {
        return removedFrom(profile).warnedOf(List.of(text));
    }

    public static VmProfile removedFrom(VmProfile profile) {
        List<String> others = profile.warnings().stream()
                .filter(warning -> Stream.of(values()).noneMatch(plan -> plan.text.equals(warning)))
                .toList();
        return new VmProfile(
                profile.name(),
                profile.memoryMiB(),
                profile.needs(),
                profile.policy(),
                profile.bestEffort(),
                profile.pinned(),
                profile.startsAtBoot(),
                others);
    }
}
