/** What the live page shows, derived from the agents' reports. No decision depends on it. */
@NullMarked
package io.quorumfence.coordinator.live;

import org.jspecify.annotations.NullMarked;
