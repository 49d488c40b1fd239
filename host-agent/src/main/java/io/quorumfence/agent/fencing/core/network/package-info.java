/** What the peers last sent over the network. */
@NullMarked
package io.quorumfence.agent.fencing.core.network;

import org.jspecify.annotations.NullMarked;
