package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.fake.Warmup;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.wire.api.StatusPush;
import io.quorumfence.wire.api.StatusTimes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays an agent that pushes, over real mutual TLS. */
class StatusLineTest {
    private static final HostId H1 = new HostId("h1");

    @TempDir
    static Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final BlockingQueue<HttpServerRequest> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<AgentReport> reports = new LinkedBlockingQueue<>();
    private final TestAuthority authority = new TestAuthority(directory);
    private FakeCell cell;
    private AgentWatch.Line line;
    private volatile JsonObject status = new JsonObject();

    @BeforeAll
    static void warmUp() {
        Warmup.tls(directory);
    }

    @BeforeEach
    void start() {
        cell = FakeCell.start(vertx, authority, "h1", "h2");
        cell.agent("h1").statusEdit = json -> status = json;
        line = line(60_000);
        Waits.on(read(0));
        cell.agent("h1").override = requests::add;
    }

    @AfterEach
    void stop() {
        cell.close();
        Waits.on(vertx.close());
    }

    private AgentWatch.Line line(long limitMs) {
        AgentLimits limits = new AgentLimits(limitMs, limitMs, limitMs, 4);
        return new AgentCalls(vertx, authority.files("coordinator"), limits, System::nanoTime)
                .statuses(cell.address("h1"));
    }

    private Future<AgentReport> read(long waitMs) {
        Promise<AgentReport> done = Promise.promise();
        context.runOnContext(now -> line.read(waitMs, reports::add).onComplete(done));
        return done.future();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing came");
    }

    private JsonObject at(long nowNs) {
        JsonObject json = status.copy().put("nowNs", nowNs);
        json.getJsonObject("lease").put("remainingMs", nowNs);
        return json;
    }

    private static void push(HttpServerRequest request, String tag, JsonObject json) {
        request.response().putHeader(StatusPush.TAG, tag).end(json.toBuffer());
    }

    private static String times(JsonObject json) throws Exception {
        return StatusTimes.split(
                        Messages.readResponse(Messages.parse(json.toBuffer().getBytes()), StatusMessage.class))
                .times();
    }

    private void know(String tag) throws InterruptedException {
        Future<AgentReport> first = read(0);
        push(next(requests), tag, at(1));
        Waits.on(first);
    }

    private static long remainingMs(AgentReport report) {
        return ((Answered) report).status().lease().remainingMs();
    }

    @Test
    void aSignOfLifeBringsTheTimesOfTheKnownStatusUpToDate() throws Exception {
        know("a");
        long askedNs = System.nanoTime();
        Future<AgentReport> report = read(5_000);
        HttpServerRequest request = next(requests);
        assertThat(request.getHeader(StatusPush.SEEN)).isEqualTo("a");
        request.response().putHeader(StatusPush.TAG, "a").end(times(at(77)));

        assertThat(remainingMs(Waits.on(report))).isEqualTo(77);
        assertThat(report.result().startedNs()).isGreaterThanOrEqualTo(askedNs);
        assertThat(line.heard()).isEqualTo(AgentWatch.Heard.SIGN_OF_LIFE);
    }

    @Test
    void aSignOfLifeThatDoesNotFitIsUnreadableAndTheWholeStatusIsAskedFor() throws Exception {
        know("a");
        Future<AgentReport> report = read(0);
        next(requests).response().putHeader(StatusPush.TAG, "a").end("1,2");
        assertThat(Waits.on(report)).isInstanceOf(AgentReport.Unreadable.class);

        var unused = read(0);
        assertThat(next(requests).getHeader(StatusPush.SEEN)).isNull();
    }

    @Test
    void anAnswerIsOnlyAsNewAsItsRequestAndTheAgentsWait() throws Exception {
        know("a");
        Future<AgentReport> report = read(5_000);
        HttpServerRequest request = next(requests);
        long arrivedNs = System.nanoTime();
        Waits.on(vertx.timer(50));
        request.response().putHeader(StatusPush.HELD_MS, "10");
        push(request, "b", at(2));

        assertThat(Waits.on(report).startedNs()).isLessThanOrEqualTo(arrivedNs + TimeUnit.MILLISECONDS.toNanos(10));
    }

    @Test
    void anAnswerThatWasOvertakenBringsNoOlderStatusBack() throws Exception {
        know("a");
        Future<AgentReport> waiting = read(5_000);
        HttpServerRequest held = next(requests);
        Future<AgentReport> hurried = read(0);
        HttpServerRequest direct = next(requests);
        push(held, "c", at(3));
        Waits.on(waiting);
        push(direct, "b", at(2));

        assertThat(remainingMs(Waits.on(hurried))).isEqualTo(3);
        assertThat(hurried.result().startedNs()).isGreaterThan(waiting.result().startedNs());
    }

    @Test
    void aLateAnswerCountsAndItsConnectionStays() throws Exception {
        line = line(1_500);
        Future<AgentReport> first = read(0);
        HttpServerRequest slow = next(requests);
        assertThat(Waits.on(first)).isInstanceOf(AgentReport.Silent.class);
        push(slow, "a", at(5));
        AgentReport late = next(reports);
        assertThat(remainingMs(late)).isEqualTo(5);

        var unused = read(0);
        assertThat(next(requests).connection()).isSameAs(slow.connection());

        AgentReport silence = new AgentReport.Silent("no answer", late.endedNs(), late.endedNs());
        CellState state =
                CellState.of(FakeCell.CELL, List.of(H1)).with(H1, silence).with(H1, late);
        assertThat(Objects.requireNonNull(state.agents().get(H1)).lastAnswer()).isEqualTo(late);
        assertThat(Objects.requireNonNull(state.agents().get(H1)).answered()).isEmpty();
    }

    @Test
    void aWatchLeavesItsRequestWithTheAgentAndAsksBesideItWhenHurried() throws Exception {
        AgentWatch watch = new AgentWatch(vertx, line, H1, 600_000, 1, reports::add);
        context.runOnContext(now -> {
            watch.pace(true);
            watch.start();
        });
        push(next(requests), "a", at(1));
        assertThat(Long.parseLong(next(requests).getHeader(StatusPush.WAIT_MS))).isPositive();

        context.runOnContext(now -> watch.hurry());
        assertThat(next(requests).getHeader(StatusPush.WAIT_MS)).isEqualTo("0");
        context.runOnContext(now -> watch.close());
    }
}
