/** Decides the steps of a rolling reboot. Pure. */
@NullMarked
package io.quorumfence.coordinator.core.reboot;

import org.jspecify.annotations.NullMarked;
