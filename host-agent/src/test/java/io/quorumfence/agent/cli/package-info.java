@NullMarked
package io.quorumfence.agent.cli;

import org.jspecify.annotations.NullMarked;
