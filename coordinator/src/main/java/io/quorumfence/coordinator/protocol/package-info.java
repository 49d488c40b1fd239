/**
 * The coordinator's public API as records, shared by the server and {@code qf}. Each component is a JSON field, and
 * a test holds the schemas of {@code openapi.yaml} against them. A nullable component is sent as null,
 * unless {@code @JsonInclude(NON_NULL)} leaves it out. Enum constants are in lower case with dashes.
 *
 * <p>Start at {@link io.quorumfence.coordinator.protocol.CellStatus}. Sentences are for people and may change; states
 * and codes are for programs. Any text may hold a VM's name, which is a user's text.
 */
@NullMarked
package io.quorumfence.coordinator.protocol;

import org.jspecify.annotations.NullMarked;
