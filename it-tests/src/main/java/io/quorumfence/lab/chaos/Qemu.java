package io.quorumfence.lab.chaos;

import java.util.Optional;
import java.util.Set;

/**
 * A qemu process and the unshareable images that the kernel shows as open in it.
 *
 * @param opens all of them, backing files too
 * @param writes those that are open for writing; during a migration only one side has any
 */
record Qemu(Domain domain, Set<String> opens, Set<String> writes) {
    Qemu {
        opens = Set.copyOf(opens);
        writes = Set.copyOf(writes);
    }

    /** Why the two must not run together. */
    Optional<String> conflict(Qemu other) {
        if (domain.uuid().equals(other.domain.uuid())) {
            return Optional.of(domain.label() + " also runs on " + other.domain.host());
        }
        return damage(other).or(() -> other.damage(this));
    }

    /** Whether the two may be the sides of a migration. */
    boolean mayHandOverTo(Qemu other) {
        return domain.uuid().equals(other.domain.uuid()) && (writes.isEmpty() || other.writes.isEmpty());
    }

    /** Whether it has not run since a migration brought it in. A disk that was attached since is writable anyway. */
    boolean hasArrivedPaused() {
        return writes.isEmpty() || !writes.containsAll(domain.images());
    }

    /** A VM that has arrived paused opens its disks for writing when it is resumed, and no hook sees that. */
    private Set<String> written() {
        return writes.isEmpty() ? domain.images() : writes;
    }

    private Optional<String> damage(Qemu other) {
        return written().stream()
                .filter(other.opens::contains)
                .sorted()
                .findFirst()
                .map(image -> domain.label() + " writes " + image + ", which " + other.domain.label()
                        + (other.written().contains(image) ? " writes too" : " has as a backing file"));
    }
}
