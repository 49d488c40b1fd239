/** The entry point of {@code qf-agent}. Units and launchers name its main class. */
@NullMarked
package io.quorumfence.agent.app;

import org.jspecify.annotations.NullMarked;
