package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.Notifications.ReceiverState;
import io.quorumfence.coordinator.protocol.Notifications.Sender;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what one coordinator tells the receivers of one cell. One thread owns it.
 *
 * <p>Each coordinator compares its picture with the {@link NoticeLog}. Of those that see the cell, the one that has run
 * longest appends the difference, so any other can continue after its death. There is no vote: coordinators that cannot
 * reach each other all send, because a duplicate is better than silence.
 */
public final class Notifier {
    /** For a new process to hear the agents and the other coordinators. */
    private static final long LISTENING_NS = TimeUnit.SECONDS.toNanos(15);

    /** A new message first reaches the disk and the other coordinators, so that its end is told if its sender dies. */
    private static final long SPREADING_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(6);
    private static final long STEP_MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long REFRESH_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long ENDS_REFRESHED_MS = TimeUnit.MINUTES.toMillis(15);
    private static final Comparator<Sender> SENIORITY =
            Comparator.comparingLong(Sender::startedMs).thenComparing(Sender::process);

    /** @param process differs for each start of each coordinator */
    public record Self(String cell, String coordinator, String process, long startedMs) {}

    /** @param forgets it must be told again and again what is open, as Alertmanager must */
    public record Route(String receiver, Severity least, boolean forgets) {}

    /**
     * Asks the caller to send these, and to report the result with {@link #sent}. Only a refresh has several.
     *
     * @param only the mail addresses that still lack the message; empty for all
     */
    public record Send(String receiver, List<Notice> notices, boolean isRefresh, List<String> only) {
        public Send(String receiver, List<Notice> notices, boolean isRefresh) {
            this(receiver, notices, isRefresh, List.of());
        }
    }

    /** @param trouble may accompany acceptance, as when a mail server refuses one of several addresses */
    public record Result(boolean accepted, String trouble, Retry retry) {
        public Result(boolean accepted, String trouble) {
            this(accepted, trouble, Retry.USUAL);
        }
    }

    /**
     * What the receiver's answer means for the next attempt.
     *
     * @param isRefused the receiver objects to this message, and may accept others
     * @param waitMs the pause that it has asked for; 0 for none
     * @param deferred the mail addresses that it has refused only for now
     */
    public record Retry(boolean isRefused, long waitMs, List<String> deferred) {
        public static final Retry USUAL = new Retry(false, 0, List.of());
    }

    private record Heard(Sender sender, long atNs) {}

    /** A draft waits from the start when its delay changes, and when another message of its topic is written. */
    private record Wait(Topic topic, boolean isOver, Duration delay, Optional<String> after) {}

    private final Self self;
    private final List<Route> routes;
    private final LongFunction<String> clock;
    private final NoticeLog log;

    private final RestartDrafts restarts = new RestartDrafts();
    private final Map<String, Outbox> outboxes = new LinkedHashMap<>();
    private final Map<String, Heard> others = new TreeMap<>();
    private final Map<String, Long> refreshedNs = new HashMap<>();
    private final Map<String, Long> writtenNs = new HashMap<>();
    private Map<Wait, Long> waits = Map.of();
    private long seenSinceMs = Long.MAX_VALUE;
    private long steppedNs;
    /** The time in which this process has stepped. Its own pause must not make the others look dead. */
    private long awakeNs;

    /** @param clock words a wall time */
    public Notifier(Self self, List<Route> routes, LongFunction<String> clock, long nowNs) {
        this.self = self;
        this.routes = List.copyOf(routes);
        this.clock = clock;
        log = new NoticeLog(self.cell());
        steppedNs = nowNs;
        routes.forEach(route -> outboxes.put(route.receiver(), new Outbox(route.receiver())));
    }

    /** What the other coordinators read, and what is saved. It has no notices if their version is the known one. */
    public Sender report(String known) {
        return new Sender(
                self.cell(),
                self.coordinator(),
                self.process(),
                self.startedMs(),
                isReady(),
                seesCell(),
                outboxes.values().stream().map(Outbox::state).toList(),
                version(),
                version().equals(known) ? List.of() : log.all());
    }

    /** Takes the notices that an earlier process saved. */
    public void restore(List<Notice> saved, long wallMs) {
        log.merge(saved, wallMs);
    }

    /** Takes another coordinator's report. */
    public void heard(Sender other, long wallMs) {
        if (other.process().equals(self.process())) {
            return;
        }
        others.put(other.process(), new Heard(other, awakeNs));
        log.merge(
                other.notices().stream()
                        .map(notice -> unlessRefuted(notice, other))
                        .toList(),
                wallMs);
        other.receivers().stream()
                .filter(state -> outboxes.containsKey(state.receiver()))
                .forEach(state -> outbox(state.receiver()).heard(state, isReady()));
    }

    /** If this coordinator saw the cell all the while, the other one was only cut off, and should stop trying. */
    private Notice unlessRefuted(Notice notice, Sender from) {
        boolean isRefuted = notice.topic().equals(AlertDrafts.UNREACHABLE)
                && notice.content().phase() != Phase.OVER
                && seenSinceMs < notice.atMs();
        List<String> mayHaveIt = notice.pending().stream()
                .filter(receiver -> stateOf(from, receiver)
                        .filter(state -> !state.trouble().isEmpty())
                        .isEmpty())
                .toList();
        return isRefuted ? notice.pendingFor(mayHaveIt) : notice;
    }

    /** Call it about once a second. */
    public List<Send> step(CellReport cell, long wallMs, long nowNs) {
        awakeNs += Math.min(STEP_MAX_NS, nowNs - steppedNs);
        steppedNs = nowNs;
        others.values().removeIf(other -> awakeNs - other.atNs() > SILENCE_NS);
        seenSinceMs = cell.seesCell() ? Math.min(seenSinceMs, wallMs) : Long.MAX_VALUE;
        boolean writes = isFirst(senders(), Comparator.comparing(sender -> !sender.seesCell()));
        Map<Wait, Long> waiting = new HashMap<>();
        for (Draft draft : drafts(new Moment(cell, log, clock, wallMs))) {
            List<String> receivers = receiversOf(draft.topic());
            if (!log.says(draft, receivers) && isDue(draft, waiting) && writes) {
                String id = log.append(draft.endingWith(cell), receivers, wallMs);
                // This host may be off within seconds.
                if (!draft.topic().equals(ShutdownDrafts.SHUTDOWN)) {
                    writtenNs.put(id, awakeNs);
                }
            }
        }
        waits = waiting;
        writtenNs.values().removeIf(atNs -> awakeNs - atNs >= SPREADING_NS);
        return routes.stream().flatMap(route -> next(route, wallMs).stream()).toList();
    }

    /** A VM that alternates between down and restarting changes its draft's delay, so a second wait spans both. */
    private boolean isDue(Draft draft, Map<Wait, Long> waiting) {
        boolean isDue = false;
        Optional<Notice> told = log.open(draft.topic());
        Duration least =
                told.map(Notice::content).filter(draft::isProgressSince).isPresent() ? VmDrafts.OVERDUE : draft.delay();
        for (Duration delay : List.of(least, Collections.max(List.of(draft.delay(), VmDrafts.OVERDUE)))) {
            Wait wait = new Wait(draft.topic(), draft.content().phase() == Phase.OVER, delay, told.map(Notice::id));
            long sinceNs = waits.getOrDefault(wait, awakeNs);
            waiting.put(wait, sinceNs);
            isDue |= awakeNs - sinceNs >= delay.toNanos();
        }
        return isDue;
    }

    private List<Draft> drafts(Moment now) {
        restarts.observe(now, awakeNs);
        return Stream.concat(
                        ShutdownDrafts.of(now).stream(),
                        troubles(now).stream().filter(draft -> !ShutdownDrafts.explains(draft, now)))
                .toList();
    }

    private List<Draft> troubles(Moment now) {
        if (!seesCell()) {
            return AlertDrafts.unreachable(self.coordinator(), now);
        }
        List<Draft> drafts = new ArrayList<>(IncidentDrafts.of(now));
        Set<String> covered =
                drafts.stream().flatMap(draft -> draft.content().vms().stream()).collect(Collectors.toSet());
        VmDrafts.of(now, covered).ifPresent(drafts::add);
        restarts.of(now).ifPresent(drafts::add);
        drafts.addAll(AlertDrafts.of(now));
        return drafts;
    }

    private List<String> receiversOf(Topic topic) {
        return routes.stream()
                .filter(route -> EnumSet.range(route.least(), Severity.CRITICAL).stream()
                        .anyMatch(severity -> severity.word().equals(topic.severity())))
                .map(Route::receiver)
                .toList();
    }

    private Optional<Send> next(Route route, long wallMs) {
        String receiver = route.receiver();
        Outbox outbox = outbox(receiver);
        if (!outbox.isFree(awakeNs)) {
            return Optional.empty();
        }
        boolean hasTurn = isFirst(
                senders().filter(sender -> stateOf(sender, receiver).isPresent()),
                Comparator.comparingLong(
                        sender -> stateOf(sender, receiver).orElseThrow().turn()));
        Optional<Send> send = (hasTurn
                        ? outbox.next(log, awakeNs).or(() -> refresh(route, wallMs))
                        : Optional.<Send>empty())
                .or(() -> outbox.deferred(awakeNs))
                .filter(found -> found.notices().stream().map(Notice::id).noneMatch(writtenNs::containsKey));
        send.ifPresent(any -> outbox.begin());
        return send;
    }

    /** Ends are repeated for a while too, in case that a coordinator with an older log has opened them again. */
    private Optional<Send> refresh(Route route, long wallMs) {
        if (!route.forgets() || awakeNs - refreshedNs.getOrDefault(route.receiver(), -REFRESH_NS) < REFRESH_NS) {
            return Optional.empty();
        }
        boolean isCurrent = senders().anyMatch(Sender::seesCell);
        return Optional.of(new Send(
                route.receiver(),
                log.latest().stream()
                        .filter(notice -> notice.delivered().contains(route.receiver()))
                        .filter(notice -> isCurrent || notice.topic().equals(AlertDrafts.UNREACHABLE))
                        .filter(notice ->
                                notice.content().phase() != Phase.OVER || wallMs - notice.atMs() < ENDS_REFRESHED_MS)
                        .toList(),
                true));
    }

    public void sent(Send send, Result result, long wallMs) {
        String receiver = send.receiver();
        outbox(receiver).end(send, result, log, wallMs, awakeNs);
        if (result.accepted() && send.isRefresh()) {
            refreshedNs.put(receiver, awakeNs);
        } else if (result.accepted() && send.only().isEmpty()) {
            log.merge(List.of(send.notices().get(0).acceptedBy(receiver)), wallMs);
        }
    }

    /** Takes the result of a message that bypassed the queue. */
    public void tested(String receiver, Result result, long wallMs) {
        outbox(receiver).tried(result, wallMs);
    }

    /** The receivers that the caller shall now probe, and report with {@link #probed}. A refresh serves as a probe. */
    public List<String> probes() {
        return routes.stream()
                .filter(route -> isReady() && !route.forgets())
                .map(Route::receiver)
                .filter(receiver -> outbox(receiver).probe.begin(awakeNs))
                .toList();
    }

    public void probed(String receiver, Result result) {
        outbox(receiver).probe.end(result.trouble(), awakeNs);
    }

    /** An alert for each receiver whose latest attempt, by any coordinator, has failed, or that one cannot probe. */
    public List<Alert> alerts() {
        return outboxes.keySet().stream()
                .flatMap(receiver -> trouble(receiver).stream()
                        .map(trouble -> new Alert(
                                AlertCode.RECEIVER_FAILING.code(),
                                "Notifications to the receiver " + receiver + " " + Phrases.ended(trouble),
                                AlertCode.RECEIVER_FAILING.remedy(),
                                null,
                                List.of(),
                                List.of())))
                .toList();
    }

    private Optional<String> trouble(String receiver) {
        return everyone()
                .flatMap(sender -> stateOf(sender, receiver).stream())
                .max(Comparator.comparingLong(ReceiverState::triedMs))
                .filter(state -> !state.trouble().isEmpty())
                .map(state -> "fail: " + state.trouble())
                .or(() -> everyone()
                        .sorted(Comparator.comparing(Sender::coordinator))
                        .flatMap(sender -> stateOf(sender, receiver).map(ReceiverState::probeTrouble).stream()
                                .map(trouble ->
                                        "would fail on " + sender.coordinator() + ", whose probe failed: " + trouble))
                        .findFirst());
    }

    private boolean isFirst(Stream<Sender> senders, Comparator<Sender> order) {
        return senders.min(order.thenComparing(SENIORITY))
                .filter(first -> first.process().equals(self.process()))
                .isPresent();
    }

    private Stream<Sender> senders() {
        return everyone().filter(Sender::ready);
    }

    private Stream<Sender> everyone() {
        return Stream.concat(
                Stream.of(report(version())), others.values().stream().map(Heard::sender));
    }

    private static Optional<ReceiverState> stateOf(Sender sender, String receiver) {
        return sender.receivers().stream()
                .filter(state -> state.receiver().equals(receiver))
                .findFirst();
    }

    private Outbox outbox(String receiver) {
        return Objects.requireNonNull(outboxes.get(receiver));
    }

    private String version() {
        return self.process() + "." + log.changes();
    }

    private boolean isReady() {
        return awakeNs >= LISTENING_NS;
    }

    private boolean seesCell() {
        return seenSinceMs != Long.MAX_VALUE;
    }
}
