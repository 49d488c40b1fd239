/** Models of hosts, storages, networks and callers around the production cores, and the oracle that watches them. */
@NullMarked
package io.quorumfence.sim.world;

import org.jspecify.annotations.NullMarked;
