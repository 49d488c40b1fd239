package io.quorumfence.agent.peer;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers for opinions, promises and SSH fencing on this host's behalf, over mutual TLS and on every network.
 *
 * <p>Each question ends in one observation, an answer or {@link PeerObservation.PeerCallFailed}, except when another
 * question of the same peer, work and kind replaces it: at most one of these is in flight, the same question asked
 * again joins it, and a different one waits for its end and is answered in its place. An answer names its work but not
 * its fence claim, so the answer to a replaced question is dropped.
 *
 * <p>All state belongs to the event loop it is deployed on; {@code ask} may be called from any thread and never blocks.
 * Nobody retries here.
 */
public final class PeerCalls implements Deployable {
    /**
     * A first handshake costs more than a question may take on a busy host: connections are kept open
     * ahead of need.
     */
    private static final long WARM_FIRST_MS = 500;

    private static final long WARM_EVERY_MS = 8_000;

    private record Turn(HostId peer, long work, String kind) {}

    private record InFlight(Question asked, @Nullable Question instead) {}

    private final PeerSettings settings;
    private final Consumer<Observation> inbox;
    private final Map<Turn, InFlight> running = new HashMap<>();

    private final LargeRecords large = new LargeRecords();
    private volatile @Nullable Context context;
    private @Nullable PeerClient client;
    private long warming;

    /** @param inbox takes observations on any thread; must not block */
    public PeerCalls(PeerSettings settings, Consumer<Observation> inbox) {
        this.settings = settings;
        this.inbox = inbox;
    }

    @Override
    public Future<?> deploy(Context own) {
        client = settings.client(own.owner(), settings.deadline());
        context = own;
        warming = own.owner().setPeriodic(WARM_FIRST_MS, WARM_EVERY_MS, ignored -> warm());
        return Future.succeededFuture();
    }

    /** Keeps connections open by asking every peer for its health on every network. The answers are dropped. */
    private void warm() {
        PeerClient own = Objects.requireNonNull(client);
        settings.doors()
                .forEach((peer, doors) -> doors.forEach(
                        door -> own.request(HttpMethod.GET, peer, door.address(), "/health", settings.deadline())
                                .send()
                                .onComplete(ignored -> {})));
    }

    @Override
    public Future<?> undeploy(Context own) {
        own.owner().cancelTimer(warming);
        Objects.requireNonNull(client).close();
        return Future.succeededFuture();
    }

    public void ask(PeerCommand.AskOpinion command) {
        onLoop(Question.of(command));
    }

    public void ask(PeerCommand.AskPromise command) {
        onLoop(Question.of(command));
    }

    public void ask(PeerCommand.AskShell command) {
        onLoop(Question.of(command));
    }

    public void ask(PeerCommand.AskStorage command) {
        onLoop(Question.of(command));
    }

    /** Ends in no observation. */
    public void show(PeerCommand.ShowRecord command) {
        Context own = context;
        if (own != null) {
            own.runOnContext(ignored -> Objects.requireNonNull(client)
                    .post(command.peer(), PeerJson.RECORD_PATH, PeerJson.shown(command.record()), settings.deadline())
                    .onComplete(any -> {}));
        }
    }

    private void onLoop(Question question) {
        Context own = context;
        if (own == null) {
            inbox.accept(PeerAnswers.failed(question, "this agent is still starting and cannot call peers yet"));
        } else {
            own.runOnContext(ignored -> begin(own.owner(), question));
        }
    }

    private void begin(Vertx vertx, Question question) {
        Turn turn = new Turn(question.peer(), question.work(), question.kind());
        InFlight known = running.get(turn);
        if (known == null) {
            run(vertx, turn, question);
        } else {
            boolean same = question.command().equals(known.asked.command());
            running.put(turn, new InFlight(known.asked, same ? null : question));
        }
    }

    private void run(Vertx vertx, Turn turn, Question question) {
        running.put(turn, new InFlight(question, null));
        Question sent = large.toSend(question);
        new PlaneRace(vertx, Objects.requireNonNull(client), settings, sent, outcome -> {
                    large.ended(sent, outcome);
                    ended(vertx, turn, outcome);
                })
                .start();
    }

    private void ended(Vertx vertx, Turn turn, PeerObservation outcome) {
        InFlight flight = Objects.requireNonNull(running.remove(turn));
        if (flight.instead == null) {
            inbox.accept(outcome);
        } else {
            run(vertx, turn, flight.instead);
        }
    }
}
