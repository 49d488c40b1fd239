/** The decisions about a VM, and its starts and resets. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.lifecycle;

import org.jspecify.annotations.NullMarked;
