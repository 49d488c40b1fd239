/** The replicated catalog of VMs, and the messages of automatic recovery. Pure. */
@NullMarked
package io.quorumfence.model.recovery;

import org.jspecify.annotations.NullMarked;
