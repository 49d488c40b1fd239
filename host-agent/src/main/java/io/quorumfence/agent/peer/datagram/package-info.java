/** The datagrams by which hosts ask each other for acknowledgement, with one socket for each network. */
@NullMarked
package io.quorumfence.agent.peer.datagram;

import org.jspecify.annotations.NullMarked;
