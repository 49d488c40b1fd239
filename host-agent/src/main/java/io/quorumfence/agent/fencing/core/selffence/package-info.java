/** The end of this incarnation: the lease expiry, stopping the VMs, and acknowledging a poison pill. */
@NullMarked
package io.quorumfence.agent.fencing.core.selffence;

import org.jspecify.annotations.NullMarked;
