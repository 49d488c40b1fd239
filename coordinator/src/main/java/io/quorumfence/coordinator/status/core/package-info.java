/** Derives what operators see of a cell: the condition of each host and VM, and its incidents. Pure. */
@NullMarked
package io.quorumfence.coordinator.status.core;

import org.jspecify.annotations.NullMarked;
