/** Where a VM's disk comes from and how a read of it ended, as values. */
@NullMarked
package io.quorumfence.agent.disk.core;

import org.jspecify.annotations.NullMarked;
