/** Ceph's blocklist as an optional guard against the late writes of a fenced host. It can only withhold a start. */
@NullMarked
package io.quorumfence.agent.ceph;

import org.jspecify.annotations.NullMarked;
