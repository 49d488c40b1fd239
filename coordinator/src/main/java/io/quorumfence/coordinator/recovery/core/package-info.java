/** Decides which VMs to restart or migrate, where and when. Pure. */
@NullMarked
package io.quorumfence.coordinator.recovery.core;

import org.jspecify.annotations.NullMarked;
