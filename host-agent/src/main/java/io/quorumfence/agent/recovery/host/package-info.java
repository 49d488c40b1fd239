/** What recovery reads of this host and does on it. Every call may block. */
@NullMarked
package io.quorumfence.agent.recovery.host;

import org.jspecify.annotations.NullMarked;
