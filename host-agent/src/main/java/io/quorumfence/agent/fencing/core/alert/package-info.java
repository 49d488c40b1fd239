/** Raising and clearing alerts. */
@NullMarked
package io.quorumfence.agent.fencing.core.alert;

import org.jspecify.annotations.NullMarked;
