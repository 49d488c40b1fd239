/** SSH fencing: connects to the suspected host, ends its VMs and verifies that they are gone. */
@NullMarked
package io.quorumfence.agent.fencing.ssh;

import org.jspecify.annotations.NullMarked;
