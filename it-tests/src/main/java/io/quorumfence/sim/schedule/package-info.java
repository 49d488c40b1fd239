/** Draws a cell and its faults from a seed, and injects the faults. */
@NullMarked
package io.quorumfence.sim.schedule;

import org.jspecify.annotations.NullMarked;
