/** Runs the gate's core on one event loop, carries out its commands and renders its verdicts. */
@NullMarked
package io.quorumfence.coordinator.gate;

import org.jspecify.annotations.NullMarked;
