/** Fence devices: standard fence agents, asked through {@code qf-power}. */
@NullMarked
package io.quorumfence.agent.fencing.power;

import org.jspecify.annotations.NullMarked;
