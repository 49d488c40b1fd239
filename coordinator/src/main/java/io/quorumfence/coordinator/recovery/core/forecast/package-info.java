/** What a failure would cost, and what a balance would mend. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.forecast;

import org.jspecify.annotations.NullMarked;
