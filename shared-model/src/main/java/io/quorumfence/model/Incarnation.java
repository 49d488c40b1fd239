package io.quorumfence.model;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of one host: a counter kept in the cell record and the kernel's boot id. A host whose lease has
 * expired for good rejoins with a higher counter in the same boot. A rebooted one rejoins with a higher counter and
 * another boot id. Fence claims and permits name an incarnation, so that an old one does not apply to a host that has
 * come back.
 */
public record Incarnation(long counter, UUID bootId) implements Comparable<Incarnation> {
    public Incarnation {
        if (counter <= 0) {
            throw new IllegalArgumentException("an incarnation counter is positive, not " + counter);
        }
    }

    /** Whether this incarnation began after the other, by the counter alone. */
    public boolean isLaterThan(Incarnation other) {
        return counter > other.counter;
    }

    /**
     * Whether this is a later incarnation after a new kernel boot: nothing of the other can still run (fencing method
     * reborn).
     */
    public boolean isRebornFrom(Incarnation other) {
        return counter > other.counter && !bootId.equals(other.bootId);
    }

    /** Does what a record's generated method does, but compares the counter first, which usually decides. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Incarnation incarnation
                        && counter == incarnation.counter
                        && bootId.equals(incarnation.bootId));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(counter) * 31 + bootId.hashCode();
    }

    @Override
    public int compareTo(Incarnation other) {
        return Long.compare(counter, other.counter);
    }

    @Override
    public String toString() {
        return counter + "@" + bootId;
    }
}
