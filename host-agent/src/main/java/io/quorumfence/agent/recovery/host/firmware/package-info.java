/** Copies UEFI variables and TPM state. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.host.firmware;

import org.jspecify.annotations.NullMarked;
