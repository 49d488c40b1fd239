package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.AgentReport.Silent;
import io.quorumfence.coordinator.cell.core.AgentReport.Unreadable;
import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.fake.Warmup;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.testkit.RetriedTest;
import io.quorumfence.wire.api.AgentRequests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The web client against fake agents over real mutual TLS. */
class AgentCallsTest {
    private static final VmId VM = VmId.of("11111111-2222-3333-4444-555555555555");
    private static final AgentLimits QUICK = new AgentLimits(900, 900, 900, 4);

    @TempDir
    static Path directory;

    private final Vertx vertx = Vertx.vertx();
    private AgentLimits limits = new AgentLimits(60_000, 60_000, 60_000, 4);

    private TestAuthority authority;
    private FakeCell cell;
    private Context context;

    @BeforeAll
    static void warmUp() {
        Warmup.tls(directory);
    }

    @BeforeEach
    void start() {
        authority = new TestAuthority(directory);
        cell = FakeCell.start(vertx, authority, "h1", "h2");
        context = vertx.getOrCreateContext();
    }

    @AfterEach
    void stop() {
        cell.close();
        Waits.on(vertx.close());
    }

    private AgentCalls calls(TlsFiles files) {
        return new AgentCalls(vertx, files, limits, System::nanoTime);
    }

    private <T> T on(Supplier<Future<T>> call) {
        Promise<T> done = Promise.promise();
        context.runOnContext(now -> call.get().onComplete(done));
        return Waits.on(done.future());
    }

    private AgentReport status(String host) {
        AgentCalls calls = calls(authority.files("coordinator"));
        return on(() -> calls.status(cell.address(host)));
    }

    @Test
    void readsTheStatusOfAHostThatItsCertificateNames() {
        cell.run("h1", VM);
        AgentReport report = status("h1");
        assertThat(report).isInstanceOfSatisfying(Answered.class, answer -> {
            assertThat(answer.status().host()).isEqualTo(new HostId("h1"));
            assertThat(answer.status().own().find(VM)).isPresent();
            assertThat(answer.status().viewOf(new HostId("h2"))).isPresent();
            assertThat(answer.endedNs()).isGreaterThanOrEqualTo(answer.startedNs());
        });
    }

    @Test
    void anAgentThatKnowsNoVettedHostsIsToldAsTooOld() {
        AgentCalls calls = calls(authority.files("coordinator"));
        HostId suspect = new HostId("h2");
        var siblings = new AgentRequests.Siblings(suspect, List.of(suspect));
        assertThat(on(() -> calls.order(cell.address("h1"), AgentRequests.SIBLINGS.about(suspect), siblings))
                        .trouble())
                .isEqualTo("HTTP 404: its agent is too old; upgrade it to 0.6.0 first");
        assertThat(cell.agent("h1").received).contains("POST /v1/hosts/h2/siblings");
    }

    @Test
    void aCertificateOfAnotherHostIsNobody() {
        AgentAddress wrong = new AgentAddress(
                FakeCell.CELL, new HostId("h2"), "127.0.0.1", cell.agent("h1").port());
        AgentCalls calls = calls(authority.files("coordinator"));
        assertThat(on(() -> calls.status(wrong)))
                .isInstanceOfSatisfying(
                        Silent.class,
                        silent -> assertThat(silent.why()).isEqualTo("TLS: the certificate does not name this host"));
        assertThat(cell.agent("h1").received).isEmpty();
    }

    @Test
    void aServerOfAnotherAuthorityIsNobody() {
        TlsFiles own = authority.files("coordinator");
        TestAuthority stranger = new TestAuthority(directory);
        TlsFiles mixed = new TlsFiles(stranger.files("coordinator").ca(), own.certificate(), own.key());
        AgentCalls calls = calls(mixed);
        assertThat(on(() -> calls.status(cell.address("h1"))))
                .isInstanceOfSatisfying(
                        Silent.class, silent -> assertThat(silent.why()).startsWith("TLS: "));
    }

    @Test
    void whoseCertificateHasEndedIsSaid() {
        Instant past = Instant.now().minus(2, ChronoUnit.DAYS);
        authority.files("h3", past);
        try (FakeCell old = FakeCell.start(vertx, authority, "h3")) {
            AgentCalls calls = calls(authority.files("coordinator"));
            assertThat(why(calls, old.address("h3")))
                    .isEqualTo("TLS: the certificate or its CA has expired, by this machine's clock");
        }
        assertThat(why(calls(authority.files("coordinator2", past)), cell.address("h1")))
                .isEqualTo("TLS: it rejects this machine's certificate; check its clock and its CA");
    }

    private String why(AgentCalls calls, AgentAddress agent) {
        return ((Silent) on(() -> calls.status(agent))).why();
    }

    @Test
    void aClosedPortIsNamedAsRefused() {
        cell.agent("h1").close();
        assertThat(status("h1"))
                .isInstanceOfSatisfying(
                        Silent.class, silent -> assertThat(silent.why()).isEqualTo("connection refused"));
    }

    @RetriedTest(reason = "the TLS handshake must end before the limit of the call expires")
    void anAgentThatNeverAnswersIsSilentAfterTheLimit() {
        limits = QUICK;
        cell.agent("h1").hangsOn = "status";
        assertThat(status("h1"))
                .isInstanceOfSatisfying(
                        Silent.class, silent -> assertThat(silent.why()).isEqualTo("no answer in 900 ms"));
    }

    static Stream<Arguments> unusable() {
        return Stream.of(
                Arguments.of("status version 2, this coordinator knows 1", false, edit("v", 2)),
                Arguments.of("status version 0, this coordinator knows 1", true, edit("v", null)),
                Arguments.of("answers as host 'h9' of cell 'lab1', not as", false, edit("host", "h9")),
                Arguments.of("answers as host 'h1' of cell 'attic', not as", false, edit("cell", "attic")),
                Arguments.of("field 'phase' is not a known AgentPhase", false, edit("phase", "DANCING")),
                Arguments.of("field 'vmsComplete' is not true or false", false, edit("vmsComplete", null)),
                Arguments.of("field 'vms' is not a list", false, edit("vms", null)),
                Arguments.of("field 'lease' is not an object", false, edit("lease", null)),
                Arguments.of("field 'hosts' is not a list of objects", false, edit("hosts", List.of("h1"))),
                Arguments.of("field 'counter' is not a whole number", false, edit("counter", "1")),
                Arguments.of("field 'bootId' is not a UUID", false, edit("bootId", "boot")),
                Arguments.of(
                        "field 'record.members' is not a list",
                        false,
                        edit(
                                "record",
                                new JsonObject()
                                        .put("hosts", List.of())
                                        .put("claims", List.of())
                                        .put("permits", List.of())
                                        .put("version", 4))));
    }

    private record Edit(String field, @Nullable Object value) {}

    private static Edit edit(String field, @Nullable Object value) {
        return new Edit(field, value);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unusable")
    void aStatusThatIsNotAsAgreedIsUnreadableAndNamed(String why, boolean tooOld, Edit edit) {
        cell.agent("h1").statusEdit = status -> status.put(edit.field(), edit.value());
        assertThat(status("h1")).isInstanceOfSatisfying(Unreadable.class, bad -> {
            assertThat(bad.why()).contains(why);
            assertThat(bad.tooOld()).isEqualTo(tooOld);
        });
    }

    @Test
    void aFieldThatThisVersionDoesNotKnowIsPassedOver() {
        cell.agent("h1").statusEdit = status -> status.put("mood", "good");
        assertThat(status("h1")).isInstanceOf(Answered.class);
    }

    @ParameterizedTest
    @CsvSource({"404, true", "403, false", "302, false"})
    void anAnswerOtherThanAStatusIsUnreadable(int code, boolean tooOld) {
        cell.agent("h1").override =
                request -> request.response().setStatusCode(code).end("<html>");
        assertThat(status("h1")).isInstanceOfSatisfying(Unreadable.class, bad -> {
            assertThat(bad.why()).isEqualTo("HTTP " + code + " on /v1/status");
            assertThat(bad.tooOld()).isEqualTo(tooOld);
        });
    }

    @Test
    void textThatIsNotJsonIsUnreadable() {
        cell.agent("h1").override = request -> request.response().end("<html>");
        assertThat(status("h1"))
                .isInstanceOfSatisfying(
                        Unreadable.class, bad -> assertThat(bad.why()).contains("not a JSON object"));
    }

    @Test
    void anAgentInTroubleIsSilentNotTooOld() {
        cell.agent("h1").override =
                request -> request.response().setStatusCode(503).end();
        assertThat(status("h1")).isInstanceOf(Silent.class);
    }

    @ParameterizedTest
    @CsvSource({"absent, ABSENT", "present, PRESENT", "unknown, UNKNOWN", "perhaps, UNKNOWN"})
    void aHostsWordIsReadAsOneOfThree(String said, HostAnswer.Word word) {
        cell.agent("h1").answer = said;
        assertThat(absence()).isInstanceOfSatisfying(HostAnswer.Said.class, answer -> {
            assertThat(answer.word()).isEqualTo(word);
            assertThat(answer.counter()).isEqualTo(1);
        });
    }

    private HostAnswer absence() {
        AgentCalls calls = calls(authority.files("coordinator"));
        return on(() -> calls.absence(cell.address("h1"), "r1", VM));
    }

    @Test
    void absentWithoutTheBarrierIsUnknown() {
        cell.agent("h1").override = request -> request.response()
                .end(new JsonObject()
                        .put("vm", VM.toString())
                        .put("host", "h1")
                        .put("counter", 1)
                        .put("bootId", "11111111-2222-3333-4444-000000000000")
                        .put("answer", "absent")
                        .put("barrier", false)
                        .toBuffer());
        assertThat(absence())
                .isInstanceOfSatisfying(
                        HostAnswer.Said.class, said -> assertThat(said.word()).isEqualTo(HostAnswer.Word.UNKNOWN));
    }

    @Test
    void aWordAboutAnotherVmIsNoAnswer() {
        cell.agent("h1").override = request -> request.response()
                .end(new JsonObject()
                        .put("vm", "99999999-2222-3333-4444-555555555555")
                        .put("host", "h1")
                        .toBuffer());
        assertThat(absence()).isInstanceOf(HostAnswer.NoAnswer.class);
    }

    @Test
    void aQuestionThatTheAgentDoesNotKnowIsNamed() {
        cell.agent("h1").override =
                request -> request.response().setStatusCode(404).end();
        assertThat(absence()).isInstanceOf(HostAnswer.NotKnown.class);
    }

    private PermitAnswer grant(String host) {
        AgentCalls calls = calls(authority.files("coordinator"));
        StartQuestion question = new StartQuestion(VM, new HostId("h1"), new HostId("h2"), List.of(), null);
        Basis basis = new Basis.HostWord(
                new HostId("h1"), 1, cell.agent("h1").incarnation().bootId(), FencingMethod.HOST_SAYS);
        return on(() -> calls.permit(cell.address(host), "r1", question, basis, 60_000));
    }

    @Test
    void aPermitIsDecidedOnceForOneRequestAndCanBeRedeemedAndNotEndedThen() {
        PermitAnswer first = grant("h2");
        PermitAnswer second = grant("h1");
        assertThat(second).isEqualTo(first);
        long id = ((PermitAnswer.Decided) first).permit().id();
        AgentCalls calls = calls(authority.files("coordinator"));
        assertThat(on(() -> calls.redeem(cell.address("h2"), id, VM)))
                .isInstanceOfSatisfying(
                        PermitAnswer.Decided.class,
                        decided -> assertThat(decided.permit().stage()).isEqualTo(PermitStage.REDEEMED));
        assertThat(on(() -> calls.end(cell.address("h2"), id, "changed my mind", false)))
                .isInstanceOfSatisfying(PermitAnswer.Rejected.class, no -> {
                    assertThat(no.code()).isEqualTo("permit-redeemed");
                    assertThat(no.retryable()).isFalse();
                });
    }

    @RetriedTest(reason = "the TLS handshake must end before the limit of the call expires")
    void aPermitCallThatHangsMayHaveBeenDone() {
        limits = QUICK;
        cell.agent("h2").hangsOn = "permits";
        assertThat(grant("h2"))
                .isInstanceOfSatisfying(
                        PermitAnswer.NoAnswer.class,
                        none -> assertThat(none.mayHaveBeenDone()).isTrue());
    }

    @Test
    void aPermitCallToAClosedPortWasNotDone() {
        cell.agent("h2").close();
        assertThat(grant("h2"))
                .isInstanceOfSatisfying(
                        PermitAnswer.NoAnswer.class,
                        none -> assertThat(none.mayHaveBeenDone()).isFalse());
    }

    @RetriedTest(reason = "the TLS handshake must end before the limit of the call expires")
    void callsBeyondTheCapAreAnsweredBusyAtOnce() {
        limits = QUICK;
        cell.agent("h1").hangsOn = "absence";
        AgentCalls calls = calls(authority.files("coordinator"));
        List<HostAnswer> answers = on(() -> {
            List<Future<HostAnswer>> asked = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                asked.add(calls.absence(cell.address("h1"), "r" + i, VM));
            }
            return Future.all(asked).map(all -> all.<HostAnswer>list());
        });
        assertThat(answers.subList(0, 4)).containsOnly(new HostAnswer.NoAnswer("no answer in 900 ms"));
        assertThat(answers.subList(4, 6))
                .containsOnly(new HostAnswer.NotAsked("4 calls to this agent are out already"));
    }

    @Test
    void aPollerNeverAsksTwiceAtATimeAndHurriesWhenTold() {
        List<AgentReport> seen = new ArrayList<>();
        AgentCalls calls = calls(authority.files("coordinator"));
        AgentWatch poller = new AgentWatch(
                vertx, calls.statuses(cell.address("h1")), new HostId("h1"), 600_000, 1, report -> seen.add(report));
        context.runOnContext(now -> poller.start());
        Waits.until("first poll", () -> cell.agent("h1").received.size() == 1);
        context.runOnContext(now -> poller.pace(true));
        Waits.until("busy polls", () -> cell.agent("h1").received.size() > 20);
        context.runOnContext(now -> poller.close());
        assertThat(cell.agent("h1").mostOut()).isEqualTo(1);
    }

    @Test
    void aPollerThatIsHurriedDuringAPollAsksAgainAfterIt() {
        AgentCalls calls = calls(authority.files("coordinator"));
        AgentWatch poller =
                new AgentWatch(vertx, calls.statuses(cell.address("h1")), new HostId("h1"), 600_000, 1, report -> {});
        context.runOnContext(now -> {
            poller.start();
            poller.hurry();
        });
        Waits.until(
                "a poll newer than the hurry", () -> cell.agent("h1").received.size() == 2);
        context.runOnContext(now -> poller.close());
        assertThat(cell.agent("h1").mostOut()).isEqualTo(1);
    }

    @RetriedTest(reason = "the TLS handshake must end before the limit of the call expires")
    void aRecordChangeGetsMoreTimeOnSlowStorage() {
        limits = new AgentLimits(60_000, 900, 900, 4);
        AgentCalls calls = calls(authority.files("coordinator"));
        cell.agent("h1").hangsOn = "redeem";
        cell.agent("h1").statusEdit = status -> {
            status.getJsonArray("storages").getJsonObject(0).put("lastLatencyMs", 25);
            return status;
        };
        Waits.until("a status", () -> on(() -> calls.status(cell.address("h1"))) instanceof Answered);
        assertThat(on(() -> calls.redeem(cell.address("h1"), 1, VM)).toString()).contains("1300 ms");
    }

    @Test
    void anAgentIsReachedAtAnAliasWhenItsFirstAddressFails() {
        AgentCalls calls = calls(authority.files("coordinator"));
        AgentAddress two = new AgentAddress(
                FakeCell.CELL,
                new HostId("h1"),
                "127.0.0.2",
                cell.agent("h1").port(),
                List.of("kvm1.invalid", "127.0.0.1"));

        assertThat(two.addresses()).containsExactly("127.0.0.2", "127.0.0.1");
        assertThat(on(() -> calls.status(two))).isInstanceOf(Answered.class);
        assertThat(on(() -> calls.absence(two, "r1", VM))).isInstanceOf(HostAnswer.Said.class);
    }
}
