/** Which VMs run on this host, according to libvirt and to the process table, each read on its own thread. */
@NullMarked
package io.quorumfence.agent.fencing.inventory;

import org.jspecify.annotations.NullMarked;
