/** {@code qf cell init}, {@code enforce} and {@code rejoin}: an operator's work on all hosts, over ssh. Blocks. */
@NullMarked
package io.quorumfence.agent.admin.setup;

import org.jspecify.annotations.NullMarked;
