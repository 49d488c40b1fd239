/** The result of a step of the agent's core. */
@NullMarked
package io.quorumfence.step;

import org.jspecify.annotations.NullMarked;
