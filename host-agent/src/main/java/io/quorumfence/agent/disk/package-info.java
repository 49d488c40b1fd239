/** What a VM's disk is on this host, and whether the host can use it now. Start at {@link Disks}. */
@NullMarked
package io.quorumfence.agent.disk;

import org.jspecify.annotations.NullMarked;
