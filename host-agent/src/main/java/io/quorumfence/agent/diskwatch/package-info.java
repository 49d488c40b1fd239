/** Watches the disks of this host's VMs: the thread around {@code DiskCore}, and its adapters. */
@NullMarked
package io.quorumfence.agent.diskwatch;

import org.jspecify.annotations.NullMarked;
