/** What every feature needs from this machine: programs, threads and mounts. They share only the code. */
@NullMarked
package io.quorumfence.agent.host;

import org.jspecify.annotations.NullMarked;
