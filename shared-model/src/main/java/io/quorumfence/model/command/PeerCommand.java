package io.quorumfence.model.command;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.StorageId;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** What the fencing core has its adapters send to peers: lease renewals, and the questions that fencing needs. */
public sealed interface PeerCommand extends Command {

    @Override
    default boolean needsFlush() {
        return false;
    }

    /** A datagram on every configured network. */
    record SendAckRequest(AckRequest request) implements PeerCommand {}

    /** A datagram on the network that the request came in by. */
    record SendAck(PlaneId plane, Ack ack) implements PeerCommand {}

    /** A datagram on every configured network. A request to join and a question for a promise wait for the journal. */
    record SendMessage(PeerMessage message) implements PeerCommand {
        @Override
        public boolean needsFlush() {
            return message instanceof PeerMessage.JoinRequest
                    || (message instanceof PeerMessage.Question asked
                            && asked.token().isPresent());
        }
    }

    /** Asked over HTTP on any network; answered by OpinionGiven or PeerCallFailed with the same work. */
    record AskOpinion(HostId peer, long work, HostId suspect, Incarnation life) implements PeerCommand {}

    /** Sends a decided record over HTTP, once and unanswered. A peer that misses it reads it from the storages. */
    record ShowRecord(HostId peer, CellRecord record) implements PeerCommand {}

    /** Asked over HTTP on any network; answered by StorageSaid or PeerCallFailed with the same work. */
    record AskStorage(HostId peer, long work, StorageId storage) implements PeerCommand {}

    /**
     * Asks a peer to fence the suspect by SSH in this host's place; asked over HTTP on any network, again and again
     * until it has ended; answered by ShellAnswered or ShellCallFailed with the same work and attempt.
     *
     * @param echo the peer's own clock, from its newest acknowledgement. The peer tells the request's age by it, and
     *     begins no SSH attempt if the request is too old
     */
    record AskShell(HostId peer, long work, long attempt, Claim claim, long recordVersion, long echo, long waitNs)
            implements PeerCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /**
     * Asked over HTTP on any network; answered by PromiseGiven or PeerCallFailed with the same work.
     *
     * @param record for a peer that may be unable to read it: the decided record with the fence claim
     */
    record AskPromise(HostId peer, long work, Claim claim, long recordVersion, Optional<CellRecord> record)
            implements PeerCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }
}
