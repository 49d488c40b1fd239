/** What the status and the live page show, derived from the agents' reports. No decision depends on it. */
@NullMarked
package io.quorumfence.coordinator.status;

import org.jspecify.annotations.NullMarked;
