/** Connections to libvirt, and the snapshot of this host's VMs. Features share this code, but no connection. */
@NullMarked
package io.quorumfence.agent.libvirt;

import org.jspecify.annotations.NullMarked;
