/** Decides how far a migration may burden its guest. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.recovery.core.migration;

import org.jspecify.annotations.NullMarked;
