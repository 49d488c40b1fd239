/** Fencing of other hosts, from the claim to the proof. */
@NullMarked
package io.quorumfence.agent.core.fencing;

import org.jspecify.annotations.NullMarked;
