/** The subcommands of {@code qf-agent}. */
@NullMarked
package io.quorumfence.agent.admin.cli;

import org.jspecify.annotations.NullMarked;
