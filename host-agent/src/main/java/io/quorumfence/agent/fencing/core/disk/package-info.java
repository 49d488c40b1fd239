/** VM disks on quorum storages: the last writes of stopped VMs, and VMs whose storage is lost. */
@NullMarked
package io.quorumfence.agent.fencing.core.disk;

import org.jspecify.annotations.NullMarked;
