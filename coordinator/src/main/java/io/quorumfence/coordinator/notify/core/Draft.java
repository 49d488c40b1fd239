package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.model.message.Phrases;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a message to operators about a topic would say now. {@link Notifier} sends it if it differs from the last one.
 *
 * @param delay how long that must differ from the last message before it is sent
 */
record Draft(Topic topic, Content content, Duration delay) {
    private static final int LINE_MAX = 1_000;
    private static final int ITEMS_MAX = 8;

    static List<String> some(List<String> lines) {
        return lines.size() <= ITEMS_MAX
                ? lines
                : Stream.concat(
                                lines.stream().limit(ITEMS_MAX),
                                Stream.of("qf status shows " + (lines.size() - ITEMS_MAX) + " more."))
                        .toList();
    }

    static String cut(String text, int most) {
        return text.length() > most ? text.substring(0, most) + "..." : text;
    }

    static String nextStep(String step) {
        return step.isEmpty() ? "" : "Next step: " + step;
    }

    /** Whether its only news is that some of the VMs are well again. A cloud may restart a hundred, one by one. */
    boolean isProgressSince(Content told) {
        return content.phase() == told.phase()
                && content.hosts().equals(told.hosts())
                && !content.vms().isEmpty()
                && content.vms().size() < told.vms().size()
                && Set.copyOf(told.vms()).containsAll(content.vms());
    }

    /** With a last line about the whole cell, which is no part of its facts and repeats no advice. */
    Draft endingWith(CellReport cell) {
        String step = nextStep(cell.nextStep());
        boolean isSaid = content.lines().stream().anyMatch(said -> said.endsWith(step));
        String line = Phrases.joined(cell.account(), isSaid ? "" : step);
        List<String> lines =
                Stream.concat(content.lines().stream(), Stream.of(line)).toList();
        return new Draft(
                topic,
                new Content(content.phase(), content.sinceMs(), content.hosts(), content.vms(), content.title(), lines),
                delay);
    }

    /** The names of VMs come from their owners, and may hold line ends and invisible characters. */
    Content printable() {
        return new Content(
                content.phase(),
                content.sinceMs(),
                content.hosts(),
                content.vms(),
                oneLine(content.title()),
                content.lines().stream()
                        .filter(line -> !line.isEmpty())
                        .map(Draft::oneLine)
                        .toList());
    }

    private static String oneLine(String text) {
        return cut(text, LINE_MAX).replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}]+", " ");
    }
}
