@NullMarked
package io.quorumfence.agent.telemetry;

import org.jspecify.annotations.NullMarked;
