/** Carries out live migrations. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.migration;

import org.jspecify.annotations.NullMarked;
