/** Failure detection: which hosts are silent on storages and networks, and whether this host can judge that. */
@NullMarked
package io.quorumfence.agent.fencing.core.detection;

import org.jspecify.annotations.NullMarked;
