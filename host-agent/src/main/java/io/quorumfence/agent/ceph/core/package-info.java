/** All decisions of the blocklist guard, as a pure core that the agent and the simulator run. */
@NullMarked
package io.quorumfence.agent.ceph.core;

import org.jspecify.annotations.NullMarked;
