/** Calls from one coordinator to the others. No decision about a VM rests on them. */
@NullMarked
package io.quorumfence.coordinator.peers;

import org.jspecify.annotations.NullMarked;
