/** What the API answers and orders when an operator shuts the cell down. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.shutdown;

import org.jspecify.annotations.NullMarked;
