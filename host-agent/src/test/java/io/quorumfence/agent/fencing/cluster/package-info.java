@NullMarked
package io.quorumfence.agent.fencing.cluster;

import org.jspecify.annotations.NullMarked;
