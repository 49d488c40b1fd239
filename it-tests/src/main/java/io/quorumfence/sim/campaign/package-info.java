/** Runs random schedules, judges how they end, and sums up the results. */
@NullMarked
package io.quorumfence.sim.campaign;

import org.jspecify.annotations.NullMarked;
