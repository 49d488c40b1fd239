/** Plays every ordinary fault and every pair of them on the install guide's cell, and knows no excuses. */
@NullMarked
package io.quorumfence.sim.table;

import org.jspecify.annotations.NullMarked;
