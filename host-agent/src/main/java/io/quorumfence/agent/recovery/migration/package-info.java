/** Carries out live migrations. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.migration;

import org.jspecify.annotations.NullMarked;
