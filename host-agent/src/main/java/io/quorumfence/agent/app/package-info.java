/** The published types of the host agent: its main class, its configuration and its start failure. */
@NullMarked
package io.quorumfence.agent.app;

import org.jspecify.annotations.NullMarked;
