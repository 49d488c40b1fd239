/** This host's lease: renewal by storage and by network, arming, and the terms that it publishes. */
@NullMarked
package io.quorumfence.agent.fencing.core.lease;

import org.jspecify.annotations.NullMarked;
