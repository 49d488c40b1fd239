/** The loop around the fencing core: one inbox and one thread. Commands go out, and observations come back. */
@NullMarked
package io.quorumfence.agent.fencing;

import org.jspecify.annotations.NullMarked;
