/** Draws random lab scenarios from a seed, and plays rounds of random libvirt commands in a live cell. */
@NullMarked
package io.quorumfence.lab.chaos;

import org.jspecify.annotations.NullMarked;
