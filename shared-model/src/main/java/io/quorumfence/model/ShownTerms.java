package io.quorumfence.model;

import java.util.Optional;

/**
 * A host's terms with the sequence that published them, so that a claimer can tell which are the newest.
 *
 * @param sequence of the beat or request that showed them
 */
public record ShownTerms(long sequence, Terms terms) {

    /**
     * What holds when a host has shown different terms. A weaker promise is in force only once a majority of the
     * storages and of the hosts were shown it, a stronger one before anybody is, so the newest is kept; spans are the
     * longest of all (decision 0197).
     */
    public static Optional<ShownTerms> of(Optional<ShownTerms> one, Optional<ShownTerms> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.or(() -> other);
        }
        boolean newer = one.get().sequence() >= other.get().sequence();
        ShownTerms newest = newer ? one.get() : other.get();
        ShownTerms older = newer ? other.get() : one.get();
        return Optional.of(new ShownTerms(newest.sequence, newest.terms.withSpansOf(older.terms)));
    }
}
