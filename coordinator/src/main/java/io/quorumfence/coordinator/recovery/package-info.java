/** Runs the recovery planner of each cell against the gate and the agents. */
@NullMarked
package io.quorumfence.coordinator.recovery;

import org.jspecify.annotations.NullMarked;
