/** The local host: its incarnation, watchdog, VMs, start barriers and quarantine. */
@NullMarked
package io.quorumfence.agent.fencing.core.host;

import org.jspecify.annotations.NullMarked;
