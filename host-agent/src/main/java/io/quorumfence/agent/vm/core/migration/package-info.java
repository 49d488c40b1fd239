/** Decides the steps of a migration, and how far it may burden its guest. Its public types are internal. */
@NullMarked
package io.quorumfence.agent.vm.core.migration;

import org.jspecify.annotations.NullMarked;
