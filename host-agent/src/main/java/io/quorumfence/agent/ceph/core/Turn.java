package io.quorumfence.agent.ceph.core;

import java.util.List;

/** What the components of {@link BlocklistCore} share in one step: their view, and the commands issued so far. */
record Turn(FencingSummary agent, long nowNs, List<BlocklistCommand> commands) {
    void issue(BlocklistCommand command) {
        commands.add(command);
    }
}
