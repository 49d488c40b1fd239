package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The recent messages of a cell. Each coordinator has a copy, and copies can be merged in any order. Coordinators that
 * were apart may both have continued a topic; it then has several ends until a further message follows them all.
 */
final class NoticeLog {
    private static final int PER_TOPIC_MAX = 20;
    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(7);
    /** A coordinator that was down for longer may bring back a topic that is over. */
    private static final long ENDS_KEPT_MS = TimeUnit.DAYS.toMillis(60);

    private static final Comparator<Notice> ORDER = Comparator.comparingInt(Notice::number)
            .thenComparingLong(Notice::atMs)
            .thenComparing(Notice::id);

    private final String cell;
    private final Map<String, List<Notice>> topics = new TreeMap<>();
    private long changes;

    NoticeLog(String cell) {
        this.cell = cell;
    }

    long changes() {
        return changes;
    }

    List<Notice> all() {
        return topics.values().stream().flatMap(List::stream).toList();
    }

    /** The last message of each topic. */
    List<Notice> latest() {
        return topics.values().stream().map(NoticeLog::last).toList();
    }

    /** For each topic that a receiver may take for open, the last message that says so. */
    List<Notice> open() {
        return latest().stream()
                .flatMap(notice -> open(notice.topic()).stream())
                .toList();
    }

    Optional<Notice> open(Topic topic) {
        return ends(topic).stream()
                .filter(end -> end.content().phase() != Phase.OVER)
                .max(ORDER);
    }

    /** Whether the receivers have been told this, or will be. */
    boolean says(Draft draft, List<String> receivers) {
        return hasFacts(draft)
                && open(draft.topic()).stream()
                        .allMatch(told -> addressees(told).containsAll(receivers));
    }

    private boolean hasFacts(Draft draft) {
        List<Notice> ends = ends(draft.topic());
        return !ends.isEmpty()
                && ends.stream()
                        .allMatch(end ->
                                end.content().facts().equals(draft.content().facts()));
    }

    private List<Notice> ends(Topic topic) {
        List<Notice> all = topics.getOrDefault(topic.key(), List.of());
        List<Notice> counted = all.stream()
                .filter(notice -> !addressees(notice).isEmpty() || notice.equals(last(all)))
                .toList();
        Set<String> followed =
                counted.stream().flatMap(notice -> notice.follows().stream()).collect(Collectors.toSet());
        return counted.stream()
                .filter(notice -> !followed.contains(reference(notice)))
                .toList();
    }

    /** A late message may be the last that a receiver got, so it needs a new message to follow it. */
    private static String reference(Notice notice) {
        return notice.id() + (notice.late().isEmpty() ? "" : notice.late());
    }

    /** Returns the id. The end of a topic goes only to the receivers that know of the topic. */
    String append(Draft draft, List<String> receivers, long wallMs) {
        List<Notice> ends = ends(draft.topic());
        List<String> follows = ends.stream().map(NoticeLog::reference).sorted().toList();
        int number = ends.isEmpty() ? 1 : last(ends).number() + 1;
        String digest = UUID.nameUUIDFromBytes((follows + draft.content().facts()).getBytes(StandardCharsets.UTF_8))
                .toString();
        // Known facts are written again only for a receiver that was added since.
        Optional<Notice> same = open(draft.topic()).filter(told -> hasFacts(draft));
        List<String> informed = same.map(Notice::delivered).orElse(List.of());
        Notice notice = new Notice(
                String.join(".", cell, draft.topic().key(), String.valueOf(number), digest.substring(0, 6)),
                number,
                follows,
                wallMs,
                draft.topic(),
                same.map(Notice::content).orElseGet(draft::printable),
                draft.content().phase() == Phase.OVER
                        ? ends.stream().flatMap(end -> addressees(end).stream()).toList()
                        : receivers.stream()
                                .filter(name -> !informed.contains(name))
                                .toList(),
                informed,
                List.of());
        // Merging a topic also drops its old messages.
        merge(Stream.concat(latest().stream(), Stream.of(notice)).toList(), wallMs);
        return notice.id();
    }

    /** The oldest such message that waits for the receiver. Clocks may differ, so within a topic the numbers decide. */
    Optional<Notice> next(String receiver, Predicate<Notice> wanted) {
        return topics.values().stream()
                .flatMap(all -> all.stream()
                        .filter(notice -> notice.pending().contains(receiver))
                        .filter(wanted)
                        .limit(1))
                .min(Comparator.comparingLong(Notice::atMs));
    }

    /** Whether the receiver has accepted a message that is at least as new. */
    boolean isPassed(Notice notice, String receiver) {
        return all().stream()
                .anyMatch(other ->
                        other.atMs() >= notice.atMs() && other.delivered().contains(receiver));
    }

    void merge(List<Notice> notices, long wallMs) {
        notices.stream()
                .collect(Collectors.groupingBy(notice -> notice.topic().key()))
                .forEach((key, more) -> {
                    List<Notice> before = topics.getOrDefault(key, List.of());
                    Map<String, Notice> byId = new HashMap<>();
                    Stream.concat(before.stream(), more.stream())
                            .forEach(notice -> byId.merge(notice.id(), notice, NoticeLog::both));
                    List<Notice> sorted = byId.values().stream().sorted(ORDER).toList();
                    List<Notice> after = sorted.stream()
                            .filter(notice -> isKept(notice, last(sorted), wallMs))
                            .map(notice -> unlessOvertaken(notice, sorted))
                            .toList();
                    if (!after.equals(before)) {
                        topics.compute(key, (same, old) -> after.isEmpty() ? null : after);
                        changes++;
                    }
                });
    }

    private static Notice both(Notice one, Notice other) {
        List<String> delivered = Stream.concat(one.delivered().stream(), other.delivered().stream())
                .toList();
        List<String> late = delivered.stream()
                .filter(receiver -> Stream.of(one, other)
                        .anyMatch(copy -> copy.late().contains(receiver)
                                || !addressees(copy).contains(receiver)))
                .toList();
        return (one.atMs() <= other.atMs() ? one : other)
                .with(one.pending().stream().filter(other.pending()::contains).toList(), delivered, late);
    }

    /** A coordinator that returns must not announce a failure whose outcome the receiver already has. */
    private static Notice unlessOvertaken(Notice notice, List<Notice> all) {
        List<String> pending = new ArrayList<>(notice.pending());
        all.stream()
                .filter(later -> ORDER.compare(later, notice) > 0)
                .forEach(later -> pending.removeAll(later.delivered()));
        return notice.pendingFor(pending);
    }

    private static boolean isKept(Notice notice, Notice last, long wallMs) {
        return notice.equals(last)
                ? notice.content().phase() != Phase.OVER || wallMs - notice.atMs() < ENDS_KEPT_MS
                : last.number() - notice.number() < PER_TOPIC_MAX && wallMs - notice.atMs() < KEPT_MS;
    }

    private static List<String> addressees(Notice notice) {
        return Stream.concat(notice.pending().stream(), notice.delivered().stream())
                .toList();
    }

    private static Notice last(List<Notice> notices) {
        return notices.get(notices.size() - 1);
    }
}
