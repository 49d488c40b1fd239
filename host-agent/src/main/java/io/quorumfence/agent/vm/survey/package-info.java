/** Looks at the host's VMs, and at what other VMs would need here. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.survey;

import org.jspecify.annotations.NullMarked;
