/** Failure detection: which hosts are silent on both planes, and whether this host can judge that. */
@NullMarked
package io.quorumfence.agent.core.detection;

import org.jspecify.annotations.NullMarked;
