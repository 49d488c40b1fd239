package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.ShownTerms;
import java.util.Optional;

/**
 * A peer's promise not to acknowledge the suspect, from which the claimer learns how late the suspect can have renewed.
 *
 * @param lastSeenNs arrival of the promise minus its age, on the claimer's clock
 * @param epoch gone-set version in the last request of the suspect that the promiser acknowledged, 0 if none
 */
record HeldPromise(long lastSeenNs, Optional<ShownTerms> terms, long epoch) {}
