/** This host's copy of the cell record, and its pending reads and changes. */
@NullMarked
package io.quorumfence.agent.fencing.core.replica;

import org.jspecify.annotations.NullMarked;
