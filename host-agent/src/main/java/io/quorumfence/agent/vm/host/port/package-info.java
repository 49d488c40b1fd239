/** The hypervisor as recovery sees it, and the values that pass between the two. */
@NullMarked
package io.quorumfence.agent.vm.host.port;

import org.jspecify.annotations.NullMarked;
