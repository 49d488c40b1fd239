@NullMarked
package io.quorumfence.agent.peer;

import org.jspecify.annotations.NullMarked;
