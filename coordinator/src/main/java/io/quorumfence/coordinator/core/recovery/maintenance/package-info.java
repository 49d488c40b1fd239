/** Takes running VMs off their hosts, and brings them back. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.core.recovery.maintenance;

import org.jspecify.annotations.NullMarked;
