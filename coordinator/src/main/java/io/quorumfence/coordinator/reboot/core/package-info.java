/** Decides the steps of a rolling reboot. Pure. */
@NullMarked
package io.quorumfence.coordinator.reboot.core;

import org.jspecify.annotations.NullMarked;
