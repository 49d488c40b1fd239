/** Raising and clearing alerts. */
@NullMarked
package io.quorumfence.agent.core.alert;

import org.jspecify.annotations.NullMarked;
