/** This host's copy of the VM catalog, and the result of a scan of its VMs. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.core.catalog;

import org.jspecify.annotations.NullMarked;
