/** Stores events, verdicts and the audit log. With it, the gate repeats an ALLOW after a restart. */
@NullMarked
package io.quorumfence.coordinator.history;

import org.jspecify.annotations.NullMarked;
