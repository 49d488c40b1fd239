package io.quorumfence.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.api.AgentApi;
import io.quorumfence.agent.api.ApiSettings;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.api.Statuses;
import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.peer.PeerSettings.Door;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.testkit.Ports;
import io.quorumfence.testkit.RetriedTest;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerCallsTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final HostId H3 = new HostId("h3");
    private static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 2));
    private static final String MANAGEMENT = "127.0.0.2";
    private static final String STORAGE = "127.0.1.2";
    private static final Duration HEDGE = Duration.ofMillis(250);
    private static final Duration PATIENT = Duration.ofSeconds(20);

    private final BlockingQueue<Observation> inbox = new LinkedBlockingQueue<>();
    private final BlockingQueue<RequestObservation> atH2 = new LinkedBlockingQueue<>();

    @TempDir
    @Nullable
    Path directory;

    private @Nullable Vertx vertx;
    private @Nullable TestAuthority authority;
    private int port;

    @BeforeEach
    void open() throws Exception {
        vertx = Vertx.vertx();
        authority = new TestAuthority(Objects.requireNonNull(directory));
        port = Ports.reserve();
    }

    /** Bounded: a handshake with a server that is silent can hold Vert.x's own closing up for half a minute. */
    @AfterEach
    void close() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        Objects.requireNonNull(vertx).close().onComplete(ignored -> closed.countDown());
        closed.await(5, TimeUnit.SECONDS);
    }

    @Test
    void anOpinionCarriesThePeersDistrustOfTheFenceDevice() throws Exception {
        agent("h2", MANAGEMENT, asked -> new ReplyCommand.ReplyOpinion(asked.reply(), Opinion.SILENT, true));

        calls(PATIENT).ask(opinion(6));
        assertThat(next()).isEqualTo(new PeerObservation.OpinionGiven(H2, 6, Opinion.SILENT, true));
    }

    @Test
    void anOpinionAndAPromiseComeBack() throws Exception {
        PromiseAnswer promise = new PromiseAnswer(PromiseAnswer.Kind.PROMISED, 12, Optional.empty(), 3);
        agent(
                "h2",
                MANAGEMENT,
                asked -> asked instanceof RequestObservation.OpinionAsked
                        ? new ReplyCommand.ReplyOpinion(asked.reply(), Opinion.SILENT, false)
                        : new ReplyCommand.ReplyPromise(asked.reply(), promise));
        PeerCalls calls = calls(PATIENT);

        calls.ask(opinion(6));
        assertThat(next()).isEqualTo(new PeerObservation.OpinionGiven(H2, 6, Opinion.SILENT, false));
        calls.ask(promise(7, 41));
        assertThat(next()).isEqualTo(new PeerObservation.PromiseGiven(H2, 7, promise));
        assertThat(taken(atH2)).isEqualTo(new RequestObservation.OpinionAsked(new ReplyId(1), H1, H3, INCARNATION));
        assertThat(taken(atH2))
                .isEqualTo(new RequestObservation.PromiseAsked(new ReplyId(2), H1, claim(41), 17, Optional.empty()));
    }

    @Test
    void aClientMovesToTheNextNetworkAfterACallWithoutAnswerAndStaysThere() throws Exception {
        agent("h2", STORAGE, asked -> new ReplyCommand.ReplyStorage(asked.reply(), true));
        TlsFiles tls = tls("h1");
        var question = new PeerMessages.StorageRequest(1, new StorageId("s1"));
        try (var client = new PeerClient(
                vertx(), tls.trust(), tls.identity(), port, host -> List.of(MANAGEMENT, STORAGE), PATIENT)) {
            assertThat(Stream.of(PeerJson.STORAGE_PATH, PeerJson.STORAGE_PATH, "/v1/unknown", PeerJson.STORAGE_PATH)
                            .map(path -> client.post(H2, path, question, PATIENT)
                                    .map(true)
                                    .otherwise(false)
                                    .await()))
                    .containsExactly(false, true, false, true);
        }
    }

    @Test
    void aClientTellsAPathThatThePeerLacksFromOtherFailures() throws Exception {
        agent("h2", STORAGE, asked -> new ReplyCommand.ReplyStorage(asked.reply(), true));
        TlsFiles tls = tls("h1");
        var question = new PeerMessages.StorageRequest(1, new StorageId("s1"));
        record Malformed(String text) {}
        try (var client =
                new PeerClient(vertx(), tls.trust(), tls.identity(), port, host -> List.of(STORAGE), PATIENT)) {
            assertThatThrownBy(client.post(H2, "/v1/unknown", question, PATIENT)::await)
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessage("the agent of h2 does not serve /v1/unknown");
            assertThatThrownBy(client.post(H2, PeerJson.STORAGE_PATH, new Malformed(""), PATIENT)::await)
                    .isNotInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContaining("400");
        }
    }

    @Test
    void aRecordOf5000VmsReachesAPeer() throws Exception {
        PromiseAnswer promise = new PromiseAnswer(PromiseAnswer.Kind.PROMISED, 12, Optional.empty(), 3);
        agent("h2", MANAGEMENT, asked -> new ReplyCommand.ReplyPromise(asked.reply(), promise));
        CellRecord record = LargeRecord.of(5000);
        calls(PATIENT).ask(new PeerCommand.AskPromise(H2, 7, claim(41), 17, Optional.of(record)));
        assertThat(next()).isEqualTo(new PeerObservation.PromiseGiven(H2, 7, promise));
        assertThat(((RequestObservation.PromiseAsked) taken(atH2)).record().equals(Optional.of(record)))
                .isTrue();
    }

    @Test
    void aPeerThatRefusesTheRecordIsAskedWithoutItNext() throws Exception {
        stub(request -> request.body().onSuccess(body -> {
            if (body.toJsonObject().containsKey("record")) {
                request.response().setStatusCode(413).end();
            } else {
                answer(request, 41);
            }
        }));
        PeerCalls calls = calls(PATIENT);
        PeerCommand.AskPromise question =
                new PeerCommand.AskPromise(H2, 7, claim(41), 17, Optional.of(LargeRecord.of(1000)));
        calls.ask(question);
        assertThat(next()).isInstanceOf(PeerObservation.PeerCallFailed.class);
        calls.ask(question);
        assertThat(next()).isInstanceOf(PeerObservation.PromiseGiven.class);
    }

    @Test
    void aDecidedRecordReachesAPeer() throws Exception {
        agent("h2", MANAGEMENT, asked -> new ReplyCommand.ReplyRecord(asked.reply(), 1));
        CellRecord record = LargeRecord.of(3);
        calls(PATIENT).show(new PeerCommand.ShowRecord(H2, record));
        assertThat(taken(atH2)).isEqualTo(new RequestObservation.RecordShown(new ReplyId(1), record));
    }

    @Test
    void aPeerSaysWhetherItCanUseAStorage() throws Exception {
        agent("h2", MANAGEMENT, asked -> new ReplyCommand.ReplyStorage(asked.reply(), true));
        StorageId storage = new StorageId("s1");
        calls(PATIENT).ask(new PeerCommand.AskStorage(H2, 6, storage));
        assertThat(next()).isEqualTo(new PeerObservation.StorageSaid(H2, 6, storage, true));
        assertThat(taken(atH2)).isEqualTo(new RequestObservation.StorageAsked(new ReplyId(1), H1, storage));
    }

    @Test
    void aPlaneThatRefusesIsFollowedByTheNextAtOnce() throws Exception {
        agent("h2", STORAGE, this::sayingSilent);
        calls(Duration.ofSeconds(30), PATIENT).ask(opinion(6));
        assertThat(next()).isEqualTo(new PeerObservation.OpinionGiven(H2, 6, Opinion.SILENT, false));
    }

    @Test
    void aPlaneThatIsSilentIsOvertakenByTheNext() throws Exception {
        agent("h2", STORAGE, this::sayingSilent);
        try (ServerSocket silent = silentServer(MANAGEMENT)) {
            calls(PATIENT).ask(opinion(6));
            assertThat(next()).isEqualTo(new PeerObservation.OpinionGiven(H2, 6, Opinion.SILENT, false));
            assertThat(silent.isClosed()).isFalse();
        }
    }

    @RetriedTest(reason = "the second network must be tried before the 3 s expire")
    void silenceOnEveryPlaneEndsAtTheDeadlineAndNamesThem() throws Exception {
        try (ServerSocket silent = silentServer(MANAGEMENT);
                ServerSocket other = silentServer(STORAGE)) {
            calls(Duration.ofSeconds(3)).ask(opinion(6));
            assertThat(next())
                    .isEqualTo(new PeerObservation.PeerCallFailed(
                            H2,
                            6,
                            "host h2 gave no opinion within 3000 ms: {management 127.0.0.2=no answer, "
                                    + "storage 127.0.1.2=no answer}"));
            assertThat(silent.getLocalPort()).isEqualTo(other.getLocalPort());
        }
    }

    @Test
    void anotherHostAtTheAddressIsNotAsked() throws Exception {
        agent("h3", MANAGEMENT, this::sayingSilent);
        calls(PATIENT).ask(opinion(6));
        assertThat(failure())
                .startsWith("host h2 gave no opinion")
                .contains("h2")
                .contains("management 127.0.0.2=");
        assertThat(atH2).isEmpty();
    }

    @Test
    void aPooledConnectionToOneHostIsNotUsedForAnotherAtTheSameAddress() throws Exception {
        agent("h2", MANAGEMENT, this::sayingSilent);
        PeerCalls calls = calls(PATIENT);
        calls.ask(opinion(6));
        assertThat(next()).isInstanceOf(PeerObservation.OpinionGiven.class);

        calls.ask(new PeerCommand.AskOpinion(H3, 8, H2, INCARNATION));

        assertThat(failure()).startsWith("host h3 gave no opinion");
        assertThat(atH2).hasSize(1);
    }

    @Test
    void anAgentThatIsTooOldIsCalledSo() throws Exception {
        stub(request -> request.response().setStatusCode(404).end());
        calls(PATIENT).ask(promise(7, 41));
        assertThat(failure()).isEqualTo("agent of host h2 is too old for promise calls, upgrade agents first");
    }

    @Test
    void anAgentOfAnotherVersionIsNotGuessedAt() throws Exception {
        stub(request -> request.response()
                .end(new JsonObject().put("v", 2).put("opinion", "SILENT").toBuffer()));
        calls(PATIENT).ask(opinion(6));
        assertThat(failure())
                .isEqualTo("host h2 answered in version 2 of the peer protocol, and this agent uses version 1; "
                        + "upgrade both to the same release");
    }

    @Test
    void aRefusalIsReportedWithItsReason() throws Exception {
        stub(request -> request.response()
                .setStatusCode(409)
                .end(new JsonObject()
                        .put("code", "version-mismatch")
                        .put("detail", "this agent speaks version 2")
                        .toBuffer()));
        calls(PATIENT).ask(opinion(6));
        assertThat(failure())
                .isEqualTo("host h2 gave no opinion: HTTP 409 version-mismatch: this agent speaks version 2");
    }

    @Test
    void anAnswerThatIsNotUnderstoodIsAFailure() throws Exception {
        JsonObject unknown = PeerJson.write(new PeerMessages.OpinionResponse(
                        1, H3, PeerMessages.IncarnationBody.of(INCARNATION), Opinion.SILENT, null))
                .put("opinion", "PROBABLY_SILENT");
        stub(request -> request.response().end(unknown.toBuffer()));
        calls(PATIENT).ask(opinion(6));
        assertThat(failure())
                .isEqualTo("the opinion of host h2 is not understood: field 'opinion' must be one of "
                        + "[SEEN, SILENT, UNFIT], not 'PROBABLY_SILENT'");
    }

    @Test
    void aShellIsAskedFor() throws Exception {
        PeerCommand.AskShell question = new PeerCommand.AskShell(H2, 7, 4, claim(41), 17, 99, 5);
        ShellAnswer answer = ShellAnswer.of(ShellAnswer.Kind.RUNNING, "reads the record");
        agent("h2", MANAGEMENT, asked -> new ReplyCommand.ReplyShell(asked.reply(), answer));
        PeerCalls calls = calls(PATIENT);
        calls.ask(question);
        assertThat(next()).isEqualTo(new PeerObservation.ShellAnswered(H2, 7, 4, answer));
        assertThat(taken(atH2))
                .isEqualTo(new RequestObservation.ShellAsked(new ReplyId(1), H1, 4, claim(41), 17, 99, 5));
    }

    @Test
    void anAgentThatKnowsNoShellCallsIsTooOld() throws Exception {
        stub(request -> request.response().setStatusCode(404).end());
        calls(PATIENT).ask(new PeerCommand.AskShell(H2, 7, 4, claim(41), 17, 99, 5));
        assertThat(next())
                .isEqualTo(new PeerObservation.ShellCallFailed(
                        H2, 7, 4, "agent of host h2 is too old for shell calls, upgrade agents first"));
    }

    @Test
    void aQuestionAskedAgainJoinsAndAChangedOneReplacesTheFirst() throws Exception {
        BlockingQueue<HttpServerRequest> arrived = new LinkedBlockingQueue<>();
        stub(arrived::add);
        PeerCalls calls = calls(PATIENT);
        calls.ask(promise(7, 41));
        HttpServerRequest first = taken(arrived);
        calls.ask(promise(7, 41));
        calls.ask(promise(7, 42));
        // The loop takes questions in order: this one, of another work, is seen after those above.
        calls.ask(opinion(9));
        assertThat(taken(arrived).path()).isEqualTo(PeerJson.OPINION_PATH);

        answer(first, 41);
        answer(taken(arrived), 42);

        assertThat(next())
                .isEqualTo(new PeerObservation.PromiseGiven(
                        H2, 7, new PromiseAnswer(PromiseAnswer.Kind.PROMISED, 42, Optional.empty(), 0)));
        assertThat(inbox).isEmpty();
        assertThat(arrived).isEmpty();
    }

    private static void answer(HttpServerRequest request, long token) {
        PromiseAnswer answer = new PromiseAnswer(PromiseAnswer.Kind.PROMISED, token, Optional.empty(), 0);
        request.response()
                .end(PeerJson.write(
                                new PeerMessages.PromiseRequest(1, PeerMessages.ClaimBody.of(claim(token)), 17, null)
                                        .response(answer))
                        .toBuffer());
    }

    private PeerCalls calls(Duration deadline) throws Exception {
        return calls(HEDGE, deadline);
    }

    private PeerCalls calls(Duration hedge, Duration deadline) throws Exception {
        List<Door> doors =
                List.of(new Door(new PlaneId("management"), MANAGEMENT), new Door(new PlaneId("storage"), STORAGE));
        PeerSettings settings = new PeerSettings(Map.of(H2, doors, H3, doors), port, tls("h1"), hedge, deadline);
        PeerCalls calls = new PeerCalls(settings, inbox::add);
        vertx().deployVerticle(calls).await(60, TimeUnit.SECONDS);
        return calls;
    }

    @FunctionalInterface
    private interface Core {
        ReplyCommand reply(RequestObservation asked);
    }

    private ReplyCommand sayingSilent(RequestObservation asked) {
        return new ReplyCommand.ReplyOpinion(asked.reply(), Opinion.SILENT, false);
    }

    private void agent(String certificate, String address, Core core) throws Exception {
        ApiSettings settings = new ApiSettings(H2, Set.of(H1, H2, H3), List.of(address), port, tls(certificate));
        ApiSources sources = new ApiSources(JsonObject::new, Statuses::idle, () -> "", Map.of());
        ReplyRouter replies = new ReplyRouter(1);
        AgentApi api = new AgentApi(
                settings,
                sources,
                observation -> {
                    RequestObservation asked = (RequestObservation) observation;
                    atH2.add(asked);
                    replies.deliver(core.reply(asked));
                },
                () -> 0,
                replies);
        vertx().deployVerticle(api).await(60, TimeUnit.SECONDS);
        Ports.awaitListener(address, port);
    }

    /** An agent with h2's certificate that answers as the test says. */
    /** Warming calls come at any time, and are no questions. */
    private void stub(Handler<HttpServerRequest> handler) throws Exception {
        TlsFiles files = tls("h2");
        vertx().createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(files.identity()))
                .requestHandler(request -> {
                    if (request.path().equals("/health")) {
                        request.response().end();
                    } else {
                        handler.handle(request);
                    }
                })
                .listen(port, MANAGEMENT)
                .await(60, TimeUnit.SECONDS);
    }

    private ServerSocket silentServer(String address) throws Exception {
        return new ServerSocket(port, 10, InetAddress.getByName(address));
    }

    private static PeerCommand.AskOpinion opinion(long work) {
        return new PeerCommand.AskOpinion(H2, work, H3, INCARNATION);
    }

    private static PeerCommand.AskPromise promise(long work, long token) {
        return new PeerCommand.AskPromise(H2, work, claim(token), 17, Optional.empty());
    }

    private static Claim claim(long token) {
        return new Claim(
                new FenceToken(token),
                H3,
                INCARNATION,
                H1,
                new Incarnation(2, new UUID(5, 6)),
                ClaimStage.CLAIMED,
                Optional.empty());
    }

    private String failure() throws Exception {
        return ((PeerObservation.PeerCallFailed) next()).detail();
    }

    private Observation next() throws Exception {
        return taken(inbox);
    }

    private static <T> T taken(BlockingQueue<T> queue) throws Exception {
        return Objects.requireNonNull(queue.poll(60, TimeUnit.SECONDS), "nothing came");
    }

    private TlsFiles tls(String host) throws Exception {
        return Objects.requireNonNull(authority).host(host);
    }

    private Vertx vertx() {
        return Objects.requireNonNull(vertx);
    }
}
