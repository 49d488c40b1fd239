package io.quorumfence.model;

import java.util.Optional;

/**
 * A peer's answer when a claimer asks it to promise that it will not acknowledge the suspect any more.
 *
 * @param ageNs time since the peer last acknowledged the suspect, at most the age of its agent process, because a
 *     restart forgets that time (rule 2); meaningful only for {@link Kind#PROMISED}
 * @param terms those of the last request that it acknowledged, if it knows any
 * @param epoch version of the set of gone hosts in the last request of the suspect that this peer acknowledged, 0 if
 *     none
 */
public record PromiseAnswer(Kind kind, long ageNs, Optional<ShownTerms> terms, long epoch) {

    /** What the peer answered. */
    public enum Kind {
        PROMISED,
        SEEN,
        /** The peer's record does not show the fence claim, or it has not joined. */
        REFUSED
    }

    public static PromiseAnswer of(Kind kind) {
        return new PromiseAnswer(kind, 0, Optional.empty(), 0);
    }
}
