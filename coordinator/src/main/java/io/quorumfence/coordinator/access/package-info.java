/** Who may call the coordinator: roles, tokens, client certificates and request rates. */
@NullMarked
package io.quorumfence.coordinator.access;

import org.jspecify.annotations.NullMarked;
