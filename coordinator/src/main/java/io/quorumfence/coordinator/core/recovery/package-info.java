/** Decides which VMs to restart or migrate, where and when. Pure. */
@NullMarked
package io.quorumfence.coordinator.core.recovery;

import org.jspecify.annotations.NullMarked;
