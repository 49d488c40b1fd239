/** Answers libvirt's hook, which asks before each start of a VM, and watches that the hook is installed. */
@NullMarked
package io.quorumfence.agent.hook;

import org.jspecify.annotations.NullMarked;
