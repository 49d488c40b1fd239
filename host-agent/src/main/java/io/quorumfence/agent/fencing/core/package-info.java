/** The agent's decisions, made by the components in the subpackages. This package composes them, routes observations
 * to them and reports on them. Pure: no clock, thread, file, network, logger or chance; time is a parameter. */
@NullMarked
package io.quorumfence.agent.fencing.core;

import org.jspecify.annotations.NullMarked;
