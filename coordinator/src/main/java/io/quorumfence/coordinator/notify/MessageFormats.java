package io.quorumfence.coordinator.notify;

import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A message as each kind of receiver takes it. Pure but for the time zone. */
record MessageFormats(String cell) {
    static final String TEST = "test";

    private static final int SUBJECT_MAX = 160;
    /** Alertmanager resolves an alert that is not sent again within this time, as when no coordinator runs. */
    private static final Duration FIRES_FOR = Duration.ofHours(1);
    /** Longer than Alertmanager's usual group_wait. */
    private static final Duration TEST_FIRES_FOR = Duration.ofMinutes(2);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss z", Locale.ENGLISH).withZone(ZoneId.systemDefault());
    /** A word that neither Slack nor Mattermost takes for markup, a mention, an emoji or a link. */
    private static final Pattern PLAIN = Pattern.compile("\\(?([\\p{L}\\p{N}/'%-]+|\\d[\\d:.]*)\\)?[.,;:?]?");

    static String time(long wallMs) {
        return TIME.format(Instant.ofEpochMilli(wallMs));
    }

    /** A mail program would decode what follows {@code =?}. */
    String subject(Notice notice) {
        String subject = ("[" + cell + "] " + headline(notice)).replace("=?", "= ?");
        return subject.length() > SUBJECT_MAX ? subject.substring(0, SUBJECT_MAX) + "..." : subject;
    }

    String body(Notice notice) {
        return String.join("\n\n", notice.content().lines()) + "\n\n" + footer(notice) + "\n";
    }

    /** Mattermost ignores {@code mrkdwn} and Slack knows no backslash, but both leave code alone. */
    JsonObject chat(Notice notice) {
        String text = Stream.of(
                        List.of(cell + " " + headline(notice)), notice.content().lines(), List.of(footer(notice)))
                .flatMap(List::stream)
                .map(line ->
                        Stream.of(line.split(" +")).map(MessageFormats::inert).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n"));
        return JsonObject.of("text", text, "unfurl_links", false, "unfurl_media", false);
    }

    /** An Adaptive Card. Unlike a text block, a text run knows no markup. */
    JsonObject card(Notice notice) {
        List<JsonObject> blocks = Stream.of(
                        List.of(cell + " " + headline(notice)), notice.content().lines(), List.of(footer(notice)))
                .flatMap(List::stream)
                .map(line -> JsonObject.of(
                        "type",
                        "RichTextBlock",
                        "inlines",
                        JsonArray.of(JsonObject.of("type", "TextRun", "text", line))))
                .toList();
        JsonObject card = JsonObject.of("type", "AdaptiveCard", "version", "1.2", "body", new JsonArray(blocks));
        return JsonObject.of(
                "type",
                "message",
                "attachments",
                JsonArray.of(JsonObject.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card)));
    }

    /** Both expand {@code <!channel>} even in code, and only Slack decodes {@code &lt;} there. */
    private static String inert(String word) {
        return word.isEmpty() || PLAIN.matcher(word).matches()
                ? word
                : "`"
                        + word.replace('`', '\'')
                                .replace('<', '‹')
                                .replace('>', '›')
                                .replace("&", "&amp;") + "`";
    }

    /** The labels are the alert's identity, so they are the same in all messages of a topic. */
    JsonObject alert(Notice notice, long wallMs) {
        Topic topic = notice.topic();
        Content content = notice.content();
        JsonObject labels =
                JsonObject.of("alertname", "quorumfence-" + topic.code(), "cell", cell, "severity", topic.severity());
        if (!topic.incident().isEmpty()) {
            labels.put("incident", topic.incident()).put("host", content.hosts().get(0));
        }
        long endMs = content.phase() == Phase.OVER
                ? Math.min(wallMs, notice.atMs())
                : wallMs + (topic.code().equals(TEST) ? TEST_FIRES_FOR : FIRES_FOR).toMillis();
        return JsonObject.of(
                "labels", labels,
                "annotations",
                        JsonObject.of(
                                "summary",
                                content.title(),
                                "description",
                                String.join("\n", content.lines()),
                                "id",
                                notice.id()),
                "startsAt",
                        Instant.ofEpochMilli(Math.min(content.sinceMs(), endMs)).toString(),
                "endsAt", Instant.ofEpochMilli(endMs).toString());
    }

    private static String headline(Notice notice) {
        Content content = notice.content();
        String level = notice.topic().severity().toUpperCase(Locale.ROOT);
        if (content.phase() == Phase.OVER) {
            level = "RESOLVED";
        } else if (content.phase() == Phase.SETTLED && content.vms().isEmpty()) {
            level = "RECOVERED";
        } else if (notice.topic().code().equals(TEST)) {
            level = "TEST";
        }
        return level + ": " + content.title();
    }

    private static String footer(Notice notice) {
        return "As of " + time(notice.atMs()) + ", id " + notice.id();
    }
}
