/** The running agent: the only place that builds its adapters and connects them to the cores. */
@NullMarked
package io.quorumfence.agent.daemon;

import org.jspecify.annotations.NullMarked;
