@NullMarked
package io.quorumfence.agent.process;

import org.jspecify.annotations.NullMarked;
