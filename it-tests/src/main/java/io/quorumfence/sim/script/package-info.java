/** Scripted schedules, each aimed at one guard of the protocol. */
@NullMarked
package io.quorumfence.sim.script;

import org.jspecify.annotations.NullMarked;
