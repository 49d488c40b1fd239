/** The changes of incidents, which the status derives and the history stores. */
@NullMarked
package io.quorumfence.coordinator.history.core;

import org.jspecify.annotations.NullMarked;
