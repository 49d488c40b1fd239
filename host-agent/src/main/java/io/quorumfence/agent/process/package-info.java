/** The running agent: the only place that builds its adapters and connects them to the core. */
@NullMarked
package io.quorumfence.agent.process;

import org.jspecify.annotations.NullMarked;
