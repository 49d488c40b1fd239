/** Reads, defines, starts and ends domains through libvirt. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.host.domain;

import org.jspecify.annotations.NullMarked;
