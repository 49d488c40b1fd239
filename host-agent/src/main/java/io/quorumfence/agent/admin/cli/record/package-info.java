/** The {@code qf-agent record} commands, which work on the storages directly. */
@NullMarked
package io.quorumfence.agent.admin.cli.record;

import org.jspecify.annotations.NullMarked;
