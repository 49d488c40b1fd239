package io.quorumfence.coordinator.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.StorageRound;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.wire.api.StatusParts;
import io.quorumfence.wire.api.StatusPush;
import io.quorumfence.wire.api.StatusTimes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one agent's statuses, whether that {@link StatusPush pushes} them or not. It keeps the latest one, which a sign
 * of life brings up to date. Belongs to one event loop.
 */
final class StatusLine implements AgentWatch.Line {
    /**
     * For so long after its limit a request stays open. Closing it would cost both sides a TLS handshake just when
     * they are short of CPU, and its late answer is still news.
     */
    static final long LATE_MS = 5_000;

    /** @param tag null if the agent does not push */
    private record Known(@Nullable String tag, StatusMessage message, KnownParts.Lists lists) {}

    /** What a request has named stays with it, whatever other answers bring meanwhile. */
    private record Asked(@Nullable Known known, KnownParts.Poll parts, long sentNs) {}

    private record Reply(HttpResponse<Buffer> response, long sentNs) {}

    private final AgentAddress agent;
    private final NetworkRoute route;
    private final KnownParts parts;
    private final BiFunction<String, Long, HttpRequest<Buffer>> requests;
    private final long limitMs;
    private final LongSupplier clockNs;
    private @Nullable Known known;
    private @Nullable Answered newest;
    private AgentWatch.Heard heard = AgentWatch.Heard.NO_PUSH;
    private StorageRound round = StorageRound.UNMEASURED;

    /** @param requests makes a request for an address, which is closed after so many milliseconds */
    StatusLine(
            AgentAddress agent,
            NetworkRoute route,
            KnownParts parts,
            BiFunction<String, Long, HttpRequest<Buffer>> requests,
            long limitMs,
            LongSupplier clockNs) {
        this.agent = agent;
        this.route = route;
        this.parts = parts;
        this.requests = requests;
        this.limitMs = limitMs;
        this.clockNs = clockNs;
    }

    StorageRound round() {
        return round;
    }

    @Override
    public AgentWatch.Heard heard() {
        return heard;
    }

    @Override
    public Future<AgentReport> read(long waitMs, Consumer<AgentReport> late) {
        Asked asked = new Asked(known, parts.poll(agent.host()), clockNs.getAsLong());
        boolean[] isGivenUp = {false};
        Consumer<Reply> afterLimit = reply -> {
            if (isGivenUp[0]) {
                isGivenUp[0] = false;
                late.accept(report(asked, reply));
            }
        };
        return route.read(address -> attempt(address, asked, waitMs, afterLimit), waitMs)
                .timeout(waitMs + limitMs, TimeUnit.MILLISECONDS)
                .transform(result -> {
                    if (result.succeeded()) {
                        return Future.succeededFuture(report(asked, result.result()));
                    }
                    isGivenUp[0] = true;
                    heard = AgentWatch.Heard.NO_PUSH;
                    String why = Answers.trouble(result.cause(), limitMs);
                    return Future.succeededFuture(new AgentReport.Silent(why, asked.sentNs, clockNs.getAsLong()));
                });
    }

    /** An attempt on a further network gets only what is left of the wait. */
    private Future<Reply> attempt(String address, Asked asked, long waitMs, Consumer<Reply> arrived) {
        long sentNs = clockNs.getAsLong();
        long leftMs = Math.max(0, waitMs - TimeUnit.NANOSECONDS.toMillis(sentNs - asked.sentNs));
        HttpRequest<Buffer> request =
                requests.apply(address, leftMs + limitMs + LATE_MS).putHeader(StatusParts.HEADER, asked.parts.header());
        if (asked.known != null && asked.known.tag != null) {
            request.putHeader(StatusPush.SEEN, asked.known.tag).putHeader(StatusPush.WAIT_MS, Long.toString(leftMs));
        }
        return request.send()
                .map(response -> new Reply(response, sentNs))
                .onSuccess(arrived::accept)
                .timeout(leftMs + limitMs, TimeUnit.MILLISECONDS);
    }

    private AgentReport report(Asked asked, Reply reply) {
        HttpResponse<Buffer> response = reply.response;
        long endedNs = clockNs.getAsLong();
        heard = AgentWatch.Heard.NO_PUSH;
        if (response.statusCode() != 200) {
            return Answers.noStatus(response.statusCode(), asked.sentNs, endedNs);
        }
        // The request took some time to arrive, so the agent's wait ended after this moment.
        long heldMs = StatusPush.ms(
                response.getHeader(StatusPush.HELD_MS), TimeUnit.NANOSECONDS.toMillis(endedNs - reply.sentNs));
        long startedNs = reply.sentNs + TimeUnit.MILLISECONDS.toNanos(heldMs - heldMs / 1000);
        String tag = response.getHeader(StatusPush.TAG);
        boolean tooOld = false;
        try {
            if (asked.known != null && tag != null && tag.equals(asked.known.tag)) {
                String times = Objects.requireNonNullElse(response.bodyAsString(), "");
                Known now = new Known(tag, StatusTimes.with(asked.known.message, times), asked.known.lists);
                return answered(now, AgentWatch.Heard.SIGN_OF_LIFE, startedNs, endedNs);
            }
            JsonNode json = Answers.body(response);
            tooOld = StatusReader.version(json) < StatusMessage.VERSION;
            StatusReader.requireVersion(json);
            Known now = new Known(tag, Messages.readResponse(json, StatusMessage.class), asked.parts.lists(json));
            return answered(now, tag == null ? heard : AgentWatch.Heard.CHANGE, startedNs, endedNs);
        } catch (UnreadableAnswer | InvalidMessage e) {
            known = null;
            return new AgentReport.Unreadable(Answers.oneLine(e.getMessage()), tooOld, startedNs, endedNs);
        }
    }

    /** Answers can overtake each other. The status that the agent took last is then newer than both requests. */
    private Answered answered(Known now, AgentWatch.Heard how, long startedNs, long endedNs) throws UnreadableAnswer {
        Answered answer =
                new Answered(StatusReader.read(now.message, agent.cell(), agent.host(), now.lists), startedNs, endedNs);
        heard = how;
        if (newest != null && known != null && startedNs < newest.endedNs()) {
            long sinceNs = Math.max(startedNs, newest.startedNs());
            if (isBefore(now.message, known.message)) {
                newest = new Answered(newest.status(), sinceNs, newest.endedNs());
                return newest;
            }
            if (isBefore(known.message, now.message)) {
                answer = new Answered(answer.status(), sinceNs, endedNs);
            }
        }
        known = now;
        newest = answer;
        round = round.with(answer);
        return answer;
    }

    private static boolean isBefore(StatusMessage one, StatusMessage other) {
        return one.bootId().equals(other.bootId())
                && one.nowNs() != null
                && other.nowNs() != null
                && one.nowNs() < other.nowNs();
    }
}
