/** Follows the runs of this host's VMs. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.core.run;

import org.jspecify.annotations.NullMarked;
