/** The shell around the core, with journals that hang and disks that are full. */
@NullMarked
package io.quorumfence.agent.fencing;

import org.jspecify.annotations.NullMarked;
