package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.diskwatch.core.DiskCalls;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.PeerObservation.VmsReported;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.PeerMessages;
import io.quorumfence.wire.api.Size;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks peers which VMs they could run and for the turn to reset, and reports this host's VMs. One thread calls it. */
final class DiskPeers {
    static final AgentEndpoint<DiskCalls.Question, DiskCalls.Answer> QUESTION =
            AgentEndpoint.forMembers("/v1/peer/disks", DiskCalls.Question.class, DiskCalls.Answer.class);
    static final AgentEndpoint<TurnWanted, DiskCalls.Turn> TURN =
            AgentEndpoint.forMembers("/v1/peer/turn", TurnWanted.class, DiskCalls.Turn.class);
    static final AgentEndpoint<VmsReported, Heard> REPORT =
            AgentEndpoint.forMembers("/v1/peer/vms", VmsReported.class, Heard.class);

    private static final Logger LOG = LoggerFactory.getLogger(DiskPeers.class);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

    private static final UUID NO_BOOT = new UUID(0, 0);

    private final PeerSettings peers;
    private final Executor threads;
    private @Nullable PeerClient client;

    /** This host wants to reset itself for its hanging disks. */
    record TurnWanted(HostId host) {}

    /** The answer to a report, with the image of the cell record. */
    public record Heard(
            boolean heard,
            @Size(max = PeerMessages.RECORD_MAX) @Nullable String record) {

        static Heard of(Optional<CellRecord> known) {
            return new Heard(
                    true, known.map(one -> RecordImage.write(one, NO_BOOT)).orElse(null));
        }

        Optional<PeerObservation.RecordHeard> news() {
            return Optional.ofNullable(record)
                    .flatMap(image -> RecordImage.read(image, NO_BOOT))
                    .map(PeerObservation.RecordHeard::new);
        }
    }

    DiskPeers(PeerSettings peers, Executor threads) {
        this.peers = peers;
        this.threads = threads;
    }

    /** A call that fails has no answer. An older agent answers 404. */
    <Q extends Record, A extends Record> void call(
            HostId peer, AgentEndpoint<Q, A> endpoint, Q body, Consumer<A> answered) {
        client().post(peer, endpoint.path(), body, CALL_LIMIT)
                .onSuccess(answer -> threads.execute(() -> read(peer, answer, endpoint.answer(), answered)))
                .onFailure(cause -> LOG.debug("No answer to {}. peer={} cause={}", endpoint, peer, cause.getMessage()));
    }

    private static <T extends Record> void read(HostId peer, byte[] answer, Class<T> type, Consumer<T> answered) {
        try {
            answered.accept(Messages.readResponse(Messages.parse(answer), type));
        } catch (InvalidMessage e) {
            LOG.debug("Cannot read an answer about disks. peer={} cause={}", peer, e.getMessage());
        }
    }

    /** Made at the first trouble. */
    private PeerClient client() {
        if (client == null) {
            client = peers.client(EventLoops.shared(), CALL_LIMIT);
        }
        return client;
    }
}
