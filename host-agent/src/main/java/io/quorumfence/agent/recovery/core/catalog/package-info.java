/** The stopped VMs' copies, and which changes leave a VM the same. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.core.catalog;

import org.jspecify.annotations.NullMarked;
