/** Takes running VMs off their hosts, and brings them back. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.maintenance;

import org.jspecify.annotations.NullMarked;
