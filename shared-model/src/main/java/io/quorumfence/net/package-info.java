/** What the agent and the coordinator share for their connections to other machines. */
@NullMarked
package io.quorumfence.net;

import org.jspecify.annotations.NullMarked;
