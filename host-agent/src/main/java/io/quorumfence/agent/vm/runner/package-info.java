/** The thread that steps recovery, its connections and its files. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.runner;

import org.jspecify.annotations.NullMarked;
