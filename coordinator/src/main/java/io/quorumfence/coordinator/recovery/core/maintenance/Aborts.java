package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmFailure.Abort;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the aborted migrations that keep a VM where it is until an operator clears them. The guest was too busy, or an
 * operator objected, so a migration to another host would end the same way.
 */
public final class Aborts {
    private Aborts() {}

    public static Optional<VmFailure> latest(VmEntry entry) {
        return all(entry).reduce((earlier, later) -> later);
    }

    /** A return gives up early, so the agent's abort of one does not show that the VM cannot leave a degraded host. */
    static boolean barEvacuation(Pass pass, VmEntry entry) {
        return all(entry)
                .anyMatch(failure -> failure.abort().equals(Optional.of(Abort.OPERATOR))
                        || pass.catalog.origin(entry).awayFrom(entry).stream()
                                .noneMatch(home -> home.host().equals(failure.host())));
    }

    public static String worded(VmFailure abort) {
        return "its migration to " + abort.host() + " was " + abort.reason();
    }

    /** The agent also aborts when the destination stops answering. That rules out only this destination. */
    private static Stream<VmFailure> all(VmEntry entry) {
        return entry.failures().stream().filter(failure -> failure.abortedBy() != null && !failure.blamesDestination());
    }
}
