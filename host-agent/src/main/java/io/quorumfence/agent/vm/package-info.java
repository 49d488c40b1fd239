/** The agent's part of automatic recovery: it keeps the catalog, and starts and migrates VMs. */
@NullMarked
package io.quorumfence.agent.vm;

import org.jspecify.annotations.NullMarked;
