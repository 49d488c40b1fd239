/** Which hosts can take a VM, and which one gets it. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.placement;

import org.jspecify.annotations.NullMarked;
