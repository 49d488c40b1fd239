package io.quorumfence.coordinator.gate;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One command that puts all hosts of a cell on hold, or releases them. Belongs to the gate's loop. */
public final class HoldChange {
    private static final long POLL_MS = 200;
    /** Covers rounding and clock rates when an agent's end is compared with the one that was asked for. */
    private static final long SLACK_MS = 1_000;
    /** A hold needs about three heartbeats to come into force. */
    private static final int SUSPICION_TIMES = 4;

    private static final HoldAnswer UNCONFIRMED = new HoldAnswer(
            HostRefusal.NO_ANSWER_IN_TIME.code(), "the hold did not reach a majority of the storages", true);
    private static final HoldAnswer REPLACED =
            new HoldAnswer(ApiRefusal.BUSY.code(), "another command or a restart changed the hold meanwhile", false);

    /** Why the command did not succeed on every host, and what it has left behind. */
    public record Failure(String code, String detail) {}

    /**
     * What became of a hold or release on one host.
     *
     * @param code of the refusal; empty if the host accepted it
     * @param mayHaveChanged false if the host's hold is certainly as it was
     */
    private record HoldAnswer(String code, String detail, boolean mayHaveChanged) {
        static final HoldAnswer ACCEPTED = new HoldAnswer("", "", true);

        static HoldAnswer silent(String why, boolean mayHaveChanged) {
            return new HoldAnswer(
                    ApiRefusal.AGENT_SILENT.code(), "the agent does not answer (" + why + ")", mayHaveChanged);
        }

        boolean isAccepted() {
            return code.isEmpty();
        }
    }

    private final Vertx vertx;
    private final GateLoop gate;
    private final CellView view;
    private final String by;
    private final List<HostId> hosts;
    private final Map<HostId, HoldAnswer> answers = new TreeMap<>();
    private final Map<HostId, Long> earlierEndNs = new HashMap<>();
    private long suspectMs;
    private long askedNs;

    public HoldChange(Vertx vertx, GateLoop gate, CellView view, String by) {
        this.vertx = vertx;
        this.gate = gate;
        this.view = view;
        this.by = by;
        hosts = view.hold().hostsNeeded();
    }

    /** Empty once every host has the hold in force. Otherwise each host goes back to the hold that it had. */
    public Future<Optional<Failure>> hold(long forMs) {
        return look(answer -> prepare(answer, forMs)).compose(looked -> {
            if (!allAccepted()) {
                return Future.succeededFuture(failure("Nothing was changed."));
            }
            askedNs = gate.nowNs();
            return ask(hosts, agent -> set(agent, forMs))
                    .compose(asked -> allAccepted() ? awaitForce(forMs) : Future.succeededFuture())
                    .compose(waited -> allAccepted() ? Future.succeededFuture(Optional.empty()) : takeBack());
        });
    }

    /** Empty if no host is on hold any more. */
    public Future<Optional<Failure>> release() {
        return ask(hosts, agent -> set(agent, 0))
                .map(asked -> failure(Phrases.joined(
                        failed().size() < hosts.size() ? "The other hosts are released." : "",
                        "A host that keeps its hold is not fenced before that ends"
                                + view.hold()
                                        .remainingMs()
                                        .map(ms -> ", in " + Phrases.roughly(ms))
                                        .orElse("") + ".",
                        "Repeat the release when it is back, or run qf host confirm-dead if it is powered off.")));
    }

    private Future<HoldAnswer> set(AgentAddress agent, long forMs) {
        return gate.calls()
                .order(agent, AgentRequests.HOLD, new AgentRequests.Hold(forMs, by))
                .map(reply -> {
                    if (reply.isSilent()) {
                        return HoldAnswer.silent(reply.detail(), reply.isInDoubt());
                    }
                    return reply.isDone()
                            ? HoldAnswer.ACCEPTED
                            : new HoldAnswer(
                                    reply.code(), reply.detail(), HostRefusal.NO_ANSWER_IN_TIME.is(reply.code()));
                });
    }

    /** Notes the earlier hold, and foresees refusals: a hold that others have shortened needs majorities to return. */
    private HoldAnswer prepare(Answered answer, long forMs) {
        AgentStatus status = answer.status();
        StatusMessage.Hold hold = status.lease().hold();
        if (hold != null) {
            earlierEndNs.put(status.host(), answer.endedNs() + MILLISECONDS.toNanos(hold.remainingMs() + 1));
        }
        StatusMessage.Terms terms = status.terms();
        suspectMs = Math.max(suspectMs, terms == null ? 0 : terms.suspectMs());
        if (hold != null && hold.remainingMs() > forMs && terms != null && !renews(status.lease(), terms)) {
            return new HoldAnswer(CellRefusal.HOLD_NEEDED.code(), "only the hold keeps the lease", false);
        }
        return status.isFit()
                ? HoldAnswer.ACCEPTED
                : new HoldAnswer(HostRefusal.AGENT_UNFIT.code(), "the agent has no lease", false);
    }

    private static boolean renews(StatusMessage.Lease lease, StatusMessage.Terms terms) {
        return Stream.of(lease.storageRenewalAgeMs(), lease.networkRenewalAgeMs())
                .anyMatch(ageMs -> ageMs != null && ageMs < terms.selfMs() / 2);
    }

    private Future<Void> awaitForce(long forMs) {
        long limitMs = SUSPICION_TIMES * suspectMs + view.storageRound().recordChangeMs();
        return vertx.timer(POLL_MS)
                .compose(due -> look(answer -> judge(answer.status().lease().hold(), forMs)))
                .compose(looked ->
                        allAccepted() || elapsedMs() > limitMs ? Future.succeededFuture() : awaitForce(forMs));
    }

    /** Compares the ends, because an earlier hold that is in force does not confirm this one. */
    private HoldAnswer judge(StatusMessage.@Nullable Hold hold, long forMs) {
        long leftMs = hold == null ? 0 : hold.remainingMs();
        if (leftMs > forMs + SLACK_MS || leftMs < forMs - elapsedMs() - SLACK_MS) {
            return REPLACED;
        }
        return hold != null && hold.inForce() ? HoldAnswer.ACCEPTED : UNCONFIRMED;
    }

    private long elapsedMs() {
        return NANOSECONDS.toMillis(gate.nowNs() - askedNs);
    }

    private Future<Optional<Failure>> takeBack() {
        Failure cause = failure("").orElseThrow();
        return ask(having(HoldAnswer::mayHaveChanged), agent -> set(agent, earlierMs(agent.host())))
                .map(asked -> Optional.of(new Failure(
                        cause.code(),
                        Phrases.joined(
                                cause.detail(),
                                allAccepted()
                                        ? "The change was taken back."
                                        : "The change could not be taken back on " + Phrases.list(failed())
                                                + "; see qf status.",
                                earlierEndNs.isEmpty() ? "" : "The earlier hold stays."))));
    }

    /** Rounded up: a host that is cut off refuses any end before the one in force. */
    private long earlierMs(HostId host) {
        long nowNs = gate.nowNs();
        long leftNs = earlierEndNs.getOrDefault(host, nowNs) - nowNs;
        return leftNs <= 0 ? 0 : Math.min(NANOSECONDS.toMillis(leftNs) + 1, AgentRequests.HOLD_MAX_MS);
    }

    private Future<Void> look(Function<Answered, HoldAnswer> judge) {
        return ask(
                hosts,
                agent -> gate.calls().status(agent).map(report -> {
                    if (report instanceof Answered answer) {
                        return judge.apply(answer);
                    }
                    String why = report instanceof AgentReport.Silent silent
                            ? silent.why()
                            : ((AgentReport.Unreadable) report).why();
                    boolean isAway = view.assessment(agent.host()).state() == HostState.AGENT_AWAY;
                    return HoldAnswer.silent(isAway ? "it is not running" : why, true);
                }));
    }

    /** Replaces the answers with those of these hosts. */
    private Future<Void> ask(List<HostId> asked, Function<AgentAddress, Future<HoldAnswer>> call) {
        answers.clear();
        return Future.all(asked.stream()
                        .map(host -> gate.address(view.cell(), host)
                                .map(call)
                                .orElseGet(() -> Future.succeededFuture(
                                        HoldAnswer.silent("coordinator.yaml does not list it", false)))
                                .andThen(answer -> answers.put(host, answer.result())))
                        .toList())
                .mapEmpty();
    }

    private boolean allAccepted() {
        return failed().isEmpty();
    }

    private List<HostId> failed() {
        return having(answer -> !answer.isAccepted());
    }

    private List<HostId> having(Predicate<HoldAnswer> which) {
        return answers.entrySet().stream()
                .filter(entry -> which.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Optional<Failure> failure(String consequence) {
        List<HoldAnswer> refusals = answers.values().stream()
                .filter(answer -> !answer.isAccepted())
                .distinct()
                .toList();
        String causes = refusals.stream()
                .map(answer -> Phrases.list(having(answer::equals)) + ": " + answer.detail())
                .collect(Collectors.joining("; "));
        return refusals.stream()
                .findFirst()
                .map(first -> new Failure(first.code(), Phrases.joined(Phrases.ended(causes), consequence)));
    }
}
