/** {@code qf doctor}: checks a host's preconditions and names the remedies. Runs beside the agent, and blocks. */
@NullMarked
package io.quorumfence.agent.admin.doctor;

import org.jspecify.annotations.NullMarked;
