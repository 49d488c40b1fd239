package io.quorumfence.agent.blocklist.core;

import java.util.List;

/** One step of the guard: what it sees, and the commands that it has issued so far. */
record Turn(AgentSight agent, long nowNs, List<BlocklistCommand> commands) {
    void issue(BlocklistCommand command) {
        commands.add(command);
    }
}
