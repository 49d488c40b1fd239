/** The result of a step of the agent's core, and the pace of work that is asked for all the time. */
@NullMarked
package io.quorumfence.step;

import org.jspecify.annotations.NullMarked;
