/** Reads, defines, starts and ends domains through libvirt. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.host.domain;

import org.jspecify.annotations.NullMarked;
