package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Puts the starts that operators ask for at about the same time into their start order. Each comes as a request of its
 * own, and the hosts need longer for some VMs than for others, so the order of arrival must not decide. Made anew for
 * each pass.
 */
final class JointStarts {
    /** Requests that follow each other within this time belong together. */
    private static final long GAP_NS = TimeUnit.SECONDS.toNanos(2);

    /** Neither a steady stream of requests nor a slow check keeps a VM back for longer. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(20);

    /** What each other start adds to a deadline, because hosts take only some starts at a time. */
    private static final long TURN_MS = TimeUnit.SECONDS.toMillis(5);

    private final Pass pass;

    /** The VMs that an operator has started or may be about to start, and that cannot be placed yet. */
    private final List<VmEntry> unplaced;

    JointStarts(Pass pass, List<RequestedStart> open) {
        this.pass = pass;
        open.forEach(start -> pass.toBeStarted.add(start.vm));
        boolean mayGrow = open.stream().anyMatch(start -> start.ageNs(pass) < GAP_NS);
        unplaced = Stream.concat(
                        open.stream().filter(start -> !start.isChecked(pass)).map(start -> start.vm),
                        mayGrow ? awaitingOperator().filter(this::isUnasked) : Stream.empty())
                .flatMap(vm -> pass.catalog.described(vm).stream())
                .toList();
    }

    /** In a disabled cell, a VM that is down starts only on request too. */
    private Stream<VmId> awaitingOperator() {
        return Stream.concat(
                pass.catalog.stopped().stream(),
                pass.catalog.wanted().stream()
                        .filter(entry -> pass.facts.disabled() && pass.facts.isDown(entry))
                        .map(VmEntry::vm));
    }

    private boolean isUnasked(VmId vm) {
        return !pass.toBeStarted.contains(vm);
    }

    /** Whether a VM that would go before this one is still being checked, or may still be asked for. */
    boolean holdsBack(RequestedStart start) {
        VmEntry entry = pass.catalog.described(start.vm).orElse(null);
        if (entry == null || start.ageNs(pass) >= HOLD_NS) {
            return false;
        }
        List<VmId> after = pass.catalog.dependencies().of(start.vm).stream()
                .map(VmEntry::vm)
                .toList();
        return unplaced.stream()
                .anyMatch(other -> after.contains(other.vm())
                        || pass.catalog.byImportance().compare(other, entry) < 0);
    }

    /** How long the start may have to wait for other VMs. Its deadline is longer by that. */
    static long waitMs(Pass pass, VmId vm) {
        long orderNs = pass.catalog
                .described(vm)
                .map(pass.catalog.dependencies()::longestWaitNs)
                .orElse(0L);
        return TimeUnit.NANOSECONDS.toMillis(orderNs)
                + TURN_MS
                        * pass.toBeStarted.stream()
                                .filter(other -> !other.equals(vm))
                                .count();
    }
}
