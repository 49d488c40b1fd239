/** Copies UEFI variables and TPM state. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.host.firmware;

import org.jspecify.annotations.NullMarked;
