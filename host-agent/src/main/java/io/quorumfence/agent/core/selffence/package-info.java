/** The end of this incarnation: the latch, stopping the VMs, and acknowledging a poison pill. */
@NullMarked
package io.quorumfence.agent.core.selffence;

import org.jspecify.annotations.NullMarked;
