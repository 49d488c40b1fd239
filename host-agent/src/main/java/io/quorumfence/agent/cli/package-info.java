/** The subcommands of {@code qf-agent}. */
@NullMarked
package io.quorumfence.agent.cli;

import org.jspecify.annotations.NullMarked;
