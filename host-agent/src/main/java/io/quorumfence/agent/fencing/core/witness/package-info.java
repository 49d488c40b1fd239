/** This host as a witness for others: acknowledgements, second opinions and promises. */
@NullMarked
package io.quorumfence.agent.fencing.core.witness;

import org.jspecify.annotations.NullMarked;
