package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.util.Optional;
import java.util.Set;

/** The inputs of {@link BlocklistCore}, which holds starts back until Ceph rejects the writes of fenced hosts. */
public sealed interface BlocklistInput {
    /** Due every {@link BlocklistCore#TICK}. */
    record Ticked() implements BlocklistInput {}

    /** A caller's request on its way to the agent's core. */
    record Asked(Observation request) implements BlocklistInput {}

    /** A reply of the agent's core on its way to the caller. */
    record Replied(ReplyCommand reply) implements BlocklistInput {}

    /**
     * The hook has shown the definition of a VM that it is about to ask for.
     *
     * @param ceph present if the VM writes shared storage only through librbd
     */
    record Described(VmId vm, Optional<CephRoutes> ceph) implements BlocklistInput {}

    /** @param cluster empty if Ceph did not answer */
    record Surveyed(Optional<Cluster> cluster) implements BlocklistInput {}

    /** @param knowsListedAddress Ceph knows this host's clients only by addresses that are listed for it */
    record Cluster(String fsid, CephRoutes routes, boolean knowsListedAddress) {}

    record OsdsMarked(HostId host, boolean ok) implements BlocklistInput {}

    /** The end of a {@link BlocklistCommand.Call}. */
    sealed interface Result extends BlocklistInput {}

    /**
     * The configured addresses that have an entry.
     *
     * @param lasting set by an agent
     * @param expiring set by somebody else; such an entry protects nothing for long, and no agent removes it
     */
    record Listed(Set<String> lasting, Set<String> expiring) implements Result {
        public Listed {
            lasting = Set.copyOf(lasting);
            expiring = Set.copyOf(expiring);
        }
    }

    record Added() implements Result {}

    record Removed() implements Result {}

    /** Whether the kernel still sends data that an ended process wrote. */
    record SocketsRead(boolean sending) implements Result {}

    /** A change may or may not have been made. */
    record Failed(String why) implements Result {}
}
