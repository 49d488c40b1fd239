/** Examines a VM's images and their locks. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.host.image;

import org.jspecify.annotations.NullMarked;
