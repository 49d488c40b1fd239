/** Joining and leaving the cell. */
@NullMarked
package io.quorumfence.agent.fencing.core.membership;

import org.jspecify.annotations.NullMarked;
