/** Connects a cell's CloudStack planner to the management server's API. */
@NullMarked
package io.quorumfence.coordinator.cloudstack;

import org.jspecify.annotations.NullMarked;
