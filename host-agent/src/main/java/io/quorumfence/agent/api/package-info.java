/** The agent's HTTPS server: what it serves, and who may ask. */
@NullMarked
package io.quorumfence.agent.api;

import org.jspecify.annotations.NullMarked;
