/** Judges and publishes the definitions in this host's libvirt. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.core.definition;

import org.jspecify.annotations.NullMarked;
