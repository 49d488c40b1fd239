/** Decides what this host does when it or the whole cell shuts down. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.core.shutdown;

import org.jspecify.annotations.NullMarked;
