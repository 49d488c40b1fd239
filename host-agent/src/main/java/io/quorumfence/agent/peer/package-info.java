/** Calls to other agents over HTTPS: the client, its certificates and the JSON that both ends share. */
@NullMarked
package io.quorumfence.agent.peer;

import org.jspecify.annotations.NullMarked;
