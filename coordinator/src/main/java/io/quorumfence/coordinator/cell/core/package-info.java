/** What the coordinator knows of a cell from its agents' reports, and what follows for each host. Pure. */
@NullMarked
package io.quorumfence.coordinator.cell.core;

import org.jspecify.annotations.NullMarked;
