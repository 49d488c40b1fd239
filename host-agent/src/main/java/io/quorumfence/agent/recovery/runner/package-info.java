/** The thread that steps recovery, its connections and its files. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.runner;

import org.jspecify.annotations.NullMarked;
