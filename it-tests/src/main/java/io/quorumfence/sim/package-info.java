/** The command line of the simulator, which runs the production cores of a cell in virtual time. */
@NullMarked
package io.quorumfence.sim;

import org.jspecify.annotations.NullMarked;
