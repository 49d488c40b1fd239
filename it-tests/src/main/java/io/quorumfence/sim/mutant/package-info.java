/** Removes guards from the source, one at a time, to show that a script or a seed notices. */
@NullMarked
package io.quorumfence.sim.mutant;

import org.jspecify.annotations.NullMarked;
