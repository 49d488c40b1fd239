/** Decides what CloudStack is told about dead hosts, returned hosts and VMs that should run again. */
@NullMarked
package io.quorumfence.coordinator.cloudstack.core;

import org.jspecify.annotations.NullMarked;
