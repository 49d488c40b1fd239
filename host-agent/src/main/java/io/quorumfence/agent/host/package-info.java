/** What every feature needs from this machine. Features share this code, but no thread or connection. */
@NullMarked
package io.quorumfence.agent.host;

import org.jspecify.annotations.NullMarked;
