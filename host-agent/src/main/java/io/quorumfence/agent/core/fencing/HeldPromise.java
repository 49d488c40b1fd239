package io.quorumfence.agent.core.fencing;

import io.quorumfence.model.ShownTerms;
import java.util.Optional;

/**
 * A promise a claimer holds.
 *
 * @param lastSeenNs arrival of the promise minus its age, on the claimer's clock
 * @param epoch gone-set version in the last request of the suspect that the promiser acknowledged, 0 if none
 */
record HeldPromise(long lastSeenNs, Optional<ShownTerms> terms, long epoch) {}
