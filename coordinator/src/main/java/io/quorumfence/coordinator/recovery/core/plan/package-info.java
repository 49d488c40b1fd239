/** The values that all parts of the planner share: its facts, its commands and its results. */
@NullMarked
package io.quorumfence.coordinator.recovery.core.plan;

import org.jspecify.annotations.NullMarked;
