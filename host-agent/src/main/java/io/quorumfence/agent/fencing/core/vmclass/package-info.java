/** Whether a VM is protected or ignored. */
@NullMarked
package io.quorumfence.agent.fencing.core.vmclass;

import org.jspecify.annotations.NullMarked;
