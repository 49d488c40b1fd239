/** Asks the storages that run on this host whether they can do without it. Start at {@link RedundancyWatch}. */
@NullMarked
package io.quorumfence.agent.storage.redundancy;

import org.jspecify.annotations.NullMarked;
