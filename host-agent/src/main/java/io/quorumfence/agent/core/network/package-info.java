/** What the peers last sent over the network. */
@NullMarked
package io.quorumfence.agent.core.network;

import org.jspecify.annotations.NullMarked;
