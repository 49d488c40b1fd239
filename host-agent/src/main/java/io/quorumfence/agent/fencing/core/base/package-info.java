/** Configuration, time spans and the values that all components of the core share. */
@NullMarked
package io.quorumfence.agent.fencing.core.base;

import org.jspecify.annotations.NullMarked;
