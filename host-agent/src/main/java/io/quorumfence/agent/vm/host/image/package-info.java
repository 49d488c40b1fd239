/** Examines what a VM needs of this host: images, their locks and memory. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.host.image;

import org.jspecify.annotations.NullMarked;
