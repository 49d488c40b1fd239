/** The decisions of automatic recovery on one host. Pure: the agent and the simulator run the same code. */
@NullMarked
package io.quorumfence.agent.vm.core;

import org.jspecify.annotations.NullMarked;
