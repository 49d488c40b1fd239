package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;

/** What the blocklist guard's core has its adapters do: call Ceph, or pass something on to the agent. */
public sealed interface BlocklistCommand {
    record AskCore(Observation request) implements BlocklistCommand {}

    /** Passes a reply of the agent's core on. */
    record PassReply(ReplyCommand reply) implements BlocklistCommand {}

    /** Answers a caller in the place of the agent's core. */
    record Refuse(ReplyCommand.ReplyRefused refusal) implements BlocklistCommand {}

    record Alert(DeliverAlert alert) implements BlocklistCommand {}

    /** Blocks, is not retried, and ends with exactly one {@link BlocklistInput.Result}. One is under way at most. */
    sealed interface Call extends BlocklistCommand {
        /** When the adapter gives up, on the clock of the steps. It begins nothing after that. */
        long deadlineNs();
    }

    record ListEntries(long deadlineNs) implements Call {}

    /** Makes a lasting entry, unless the address has an entry already. */
    record Add(HostId host, String address, long deadlineNs) implements Call {}

    record Remove(HostId host, String address, long deadlineNs) implements Call {}

    record ReadSockets(long deadlineNs) implements Call {}

    /** Blocks, and ends with exactly one input of its own. One of each kind may be under way beside a {@link Call}. */
    sealed interface Query extends BlocklistCommand {}

    /** Ends with {@link BlocklistInput.Surveyed}. */
    record Survey(long deadlineNs) implements Query {}

    /** Marks the OSDs at the host's addresses down, unless they answer. Ends with {@link BlocklistInput.OsdsMarked}. */
    record MarkOsdsDown(HostId host, long deadlineNs) implements Query {}
}
