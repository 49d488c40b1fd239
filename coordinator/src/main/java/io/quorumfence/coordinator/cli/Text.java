package io.quorumfence.coordinator.cli;

import io.quorumfence.model.message.VmNames;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the commands' outputs and paths have in common. */
final class Text {
    private Text() {}

    /** Prints the lines, or the JSON if the user asked for that. */
    static void print(Qf qf, JsonObject json, List<String> lines) {
        print(qf, json::encodePrettily, lines);
    }

    static void print(Qf qf, Supplier<String> json, List<String> lines) {
        if (qf.wantsJson()) {
            qf.out().println(json.get());
        } else {
            lines.forEach(line -> qf.out().println(printable(line)));
        }
        qf.out().flush();
    }

    /** Keeps a user's text, such as a VM name, from controlling the terminal. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    static List<String> indented(List<String> lines) {
        return lines.stream().map(line -> "  " + line).toList();
    }

    /** The line for a next step, if there is one. */
    static List<String> next(@Nullable String step) {
        return step == null || step.isEmpty() ? List.of() : List.of("Next: " + step);
    }

    /** The text behind its lead, or nothing if there is none. */
    static String after(String lead, @Nullable String text) {
        return text == null || text.isEmpty() ? "" : lead + text;
    }

    /** The VM's name, or else its UUID. */
    static String vm(String uuid, @Nullable String name) {
        return name == null || name.isEmpty() ? uuid : name;
    }

    /** The text with the VM's name in place of its UUID. */
    static String naming(String text, @Nullable String uuid, @Nullable String name) {
        VmNames one = vm -> Optional.ofNullable(name)
                .filter(known -> !known.isEmpty() && vm.toString().equals(uuid));
        return one.in(text);
    }

    static String age(@Nullable Long ms) {
        return ms == null ? "never" : span(ms) + " ago";
    }

    /** Milliseconds in the unit that people read. */
    static String span(long ms) {
        if (ms < 1_000) {
            return ms + " ms";
        }
        return ms < 120_000
                ? String.format(Locale.ROOT, "%.1f s", ms / 1_000.0)
                : String.format(Locale.ROOT, "%d min", ms / 60_000);
    }

    /** The local time of day so long from now. */
    static String timeIn(long ms) {
        return DateTimeFormatter.ofPattern("HH:mm:ss z", Locale.ENGLISH)
                .format(Instant.now().plusMillis(ms).atZone(ZoneId.systemDefault()));
    }

    /** For a path or a query. */
    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The query that selects a cell; empty for all cells. */
    static String inCell(@Nullable String cell) {
        return cell == null ? "" : "?cell=" + encoded(cell);
    }

    static <T> List<T> orNone(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }
}
