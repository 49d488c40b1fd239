package io.quorumfence.agent.daemon;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Raises an alert while a peer keeps a revision of the cell file that this host has missed. It asks one peer at a time.
 * Only the revisions' ids leave the host, because the file may hold a secret.
 */
final class CellFileWatch {
    /** Where {@code qf cell apply} keeps this host's copy. */
    private static final Path APPLIED = Path.of("/etc/quorumfence/.applied/cell.json");

    private static final AgentEndpoint<Question, Revisions> CALL =
            AgentEndpoint.forMembers("/v1/peer/cell-file", Question.class, Revisions.class);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofSeconds(30);
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(5);

    /** {@code qf cell apply} gives a revision to one host after the other, which takes some seconds. */
    private static final int LOOKS_UNTIL_ALERT = 4;

    /** The ids of the revisions that led to a host's copy, oldest first.  */
    record Revisions(List<String> ids) {}

    /** It has no field, because a request's size is limited and the history grows. */
    record Question() {}

    private final HostId self;
    private final Path file;
    private final List<HostId> peers;
    private final Function<HostId, Optional<Revisions>> ask;
    private volatile List<StatusMessage.Alert> alerts = List.of();
    private int next;
    private int looksBehind;

    CellFileWatch(HostId self, Path file, List<HostId> peers, Function<HostId, Optional<Revisions>> ask) {
        this.self = self;
        this.file = file;
        this.peers = List.copyOf(peers);
        this.ask = ask;
    }

    static CellFileWatch of(HostId self, Vertx vertx, PeerSettings peers) {
        PeerClient client = peers.client(vertx, CALL_LIMIT);
        return new CellFileWatch(
                self,
                APPLIED,
                peers.doors().keySet().stream().sorted().toList(),
                peer -> client.post(peer, CALL.path(), new Question(), CALL_LIMIT)
                        .map(CellFileWatch::revisions)
                        .otherwise(Optional.empty())
                        .await());
    }

    private static Optional<Revisions> revisions(byte[] answer) {
        try {
            return Optional.of(Messages.readResponse(Messages.parse(answer), Revisions.class));
        } catch (InvalidMessage e) {
            return Optional.empty();
        }
    }

    /** Adds the route on which the peers ask. */
    ApiSources extend(ApiSources api) {
        ApiCall<Question> call = new ApiCall<>(
                CALL,
                Threads.queueing("cell-file", 1),
                question -> CompletableFuture.completedFuture(own().orElse(new Revisions(List.of()))));
        return api.with(call);
    }

    void start() {
        if (!peers.isEmpty()) {
            new Periodic("cell-file-watch", this::look).runAfter(SHORT_PAUSE);
        }
    }

    /** Does not block. */
    List<StatusMessage.Alert> alerts() {
        return alerts;
    }

    /** Asks the peers in turn until one is ahead, and then stays with that one. Returns the next pause. */
    Duration look() {
        Optional<Revisions> own = own();
        Optional<String> missed = own.flatMap(this::askNext);
        // An alert ends only when no peer confirms it.
        for (int asked = 1; missed.isEmpty() && looksBehind > 0 && asked < 2 * peers.size(); asked++) {
            missed = own.flatMap(this::askNext);
        }
        looksBehind = missed.isPresent() ? looksBehind + 1 : 0;
        alerts = missed.filter(any -> looksBehind >= LOOKS_UNTIL_ALERT).stream()
                .map(text -> StatusMessage.Alert.of(AlertCode.CELL_FILE_OUTDATED.code(), text, AlertSubject.of(self)))
                .toList();
        return looksBehind > 0 ? SHORT_PAUSE : PAUSE;
    }

    private Optional<String> askNext(Revisions own) {
        HostId peer = peers.get(next);
        Optional<String> missed = ask.apply(peer).flatMap(theirs -> missed(own.ids, peer, theirs.ids));
        next = missed.isPresent() ? next : (next + 1) % peers.size();
        return missed;
    }

    private Optional<String> missed(List<String> own, HostId peer, List<String> theirs) {
        if (own.containsAll(theirs)) {
            return Optional.empty();
        }
        String both = self + " has " + (own.isEmpty() ? "no copy" : "revision " + own.get(own.size() - 1))
                + " of the cell file, and " + peer + " has revision " + theirs.get(theirs.size() - 1);
        return Optional.of(
                theirs.containsAll(own)
                        ? both + ". Run qf cell apply on " + peer
                        : both + ". Each has a change that the other lacks. Compare qf cell show --local on both,"
                                + " and run qf cell apply --overwrite with the right file,"
                                + " which undoes the other");
    }

    /** Empty while the file cannot be read. */
    private Optional<Revisions> own() {
        try {
            return Optional.of(new Revisions(
                    Messages.parse(SmallFile.bytes(file)).path("history").findValuesAsText("id")));
        } catch (NoSuchFileException | InvalidMessage lost) {
            return Optional.of(new Revisions(List.of()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
