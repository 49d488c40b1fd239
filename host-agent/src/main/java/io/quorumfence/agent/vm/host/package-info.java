/** What recovery reads of this host and does on it. Every call may block. */
@NullMarked
package io.quorumfence.agent.vm.host;

import org.jspecify.annotations.NullMarked;
