/** Accepts the operators' intents, shares them and pursues them. Its public types are internal. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.intent;

import org.jspecify.annotations.NullMarked;
