@NullMarked
package io.quorumfence.agent.peer.datagram;

import org.jspecify.annotations.NullMarked;
