/** Joining and leaving the cell. */
@NullMarked
package io.quorumfence.agent.core.membership;

import org.jspecify.annotations.NullMarked;
