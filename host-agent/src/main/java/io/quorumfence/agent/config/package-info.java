/** Reads and checks agent.yaml, agent.properties and the key files that they name. */
@NullMarked
package io.quorumfence.agent.config;

import org.jspecify.annotations.NullMarked;
