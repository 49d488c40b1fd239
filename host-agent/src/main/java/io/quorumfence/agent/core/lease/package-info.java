/** This host's lease: renewal on both planes, arming, and the terms that it publishes. */
@NullMarked
package io.quorumfence.agent.core.lease;

import org.jspecify.annotations.NullMarked;
