/** Writes and reads the API's records as JSON. */
@NullMarked
package io.quorumfence.coordinator.protocol.json;

import org.jspecify.annotations.NullMarked;
