/** Recovery on one host as one pure step: inputs come in, and commands go out. The simulator runs the same code. */
@NullMarked
package io.quorumfence.agent.vm.core.step;

import org.jspecify.annotations.NullMarked;
