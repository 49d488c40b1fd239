package io.quorumfence.lab.report;

import io.quorumfence.check.Evidence;
import io.quorumfence.check.Finding;
import io.quorumfence.lab.watch.Timeline;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** One self-contained page: verdict, chart, downtime, resource use, findings and timelines. */
final class HtmlReport {
    private static final int WIDTH = 1000;

    private final RunResult result;
    private final Evidence evidence;
    private final Timeline timeline;
    private final StringBuilder out = new StringBuilder();

    private HtmlReport(RunResult result, Evidence evidence, Timeline timeline) {
        this.result = result;
        this.evidence = evidence;
        this.timeline = timeline;
    }

    static String page(RunResult result, Evidence evidence, Timeline timeline) {
        return new HtmlReport(result, evidence, timeline).write();
    }

    private String write() {
        out.append("<!doctype html><html lang=en><meta charset=utf-8><title>")
                .append(text(result.scenario()))
                .append("</title><style>")
                .append("body{font:14px/1.45 system-ui,sans-serif;margin:2em auto;max-width:")
                .append(WIDTH + 40)
                .append("px;color:#222}td,th{padding:2px 10px 2px 0;text-align:left;vertical-align:top}")
                .append("tr.step td{background:#eef}tr.answer td{background:#efe}tr.claim td{background:#fe9}")
                .append("tr.alert td{background:#fdd}.ok{color:#172}.violated,.failed{color:#b00}")
                .append(".not-judged{color:#777}svg text{font-size:11px}td.t{font-family:monospace}</style>");
        head();
        List<String> hosts = IntStream.rangeClosed(1, evidence.terms().hosts())
                .mapToObj(n -> "h" + n)
                .toList();
        out.append(new Chart(timeline, evidence, WIDTH)
                .html(hosts, result.measures().downtimes()));
        figures("Downtime", result.measures().downtimeTable());
        figures(
                "Resources at the first, middle and last checkpoint",
                result.measures().usageTable());
        findings();
        out.append("<h2>Timeline</h2>");
        for (String host : hosts) {
            out.append("<details><summary>").append(host).append(" only</summary>");
            events(entry -> concerns(entry, host));
            out.append("</details>");
        }
        events(entry -> true);
        return out.append("</html>\n").toString();
    }

    private void head() {
        String word = result.passed() ? "<span class=ok>passed</span>" : "<span class=failed>failed</span>";
        out.append("<h1>")
                .append(text(result.scenario()))
                .append(": ")
                .append(word)
                .append("</h1><p>");
        if (!result.decision().isEmpty()) {
            out.append("Decision <b>")
                    .append(text(result.decision()))
                    .append("</b> (")
                    .append(text(result.reason()));
            out.append(")");
            if (result.secondsToDecision() >= 0) {
                out.append(String.format(Locale.ROOT, ", after %.2f s", result.secondsToDecision()));
            }
            out.append(". ");
        }
        out.append(String.format(Locale.ROOT, "The run took %.1f s.</p>", result.seconds()));
        for (String failure : result.failures()) {
            out.append("<p class=failed>").append(text(failure)).append("</p>");
        }
    }

    /** The first row is the heading; a table without other rows is left out. */
    private void figures(String title, List<List<String>> rows) {
        if (rows.size() < 2) {
            return;
        }
        out.append("<h2>").append(title).append("</h2><table>");
        for (int i = 0; i < rows.size(); i++) {
            String tag = i == 0 ? "<th>" : "<td>";
            out.append("<tr>");
            rows.get(i).forEach(cell -> out.append(tag).append(text(cell)));
        }
        out.append("</table>");
    }

    /** Whether the event happened on the host, or is a fence claim on it. */
    static boolean concerns(Timeline.Entry entry, String host) {
        return List.of(entry.host().split(",", -1)).contains(host)
                || (entry.event().startsWith("claim ") && entry.event().contains(" on " + host + " "));
    }

    private void findings() {
        out.append("<h2>Invariants</h2><table>");
        for (Map.Entry<String, Finding> finding : result.invariants().entrySet()) {
            String verdict = finding.getValue().verdict().shown();
            out.append("<tr><th>")
                    .append(finding.getKey())
                    .append("<td class=")
                    .append(verdict)
                    .append('>');
            out.append(verdict)
                    .append("<td>")
                    .append(text(finding.getValue().why()))
                    .append("</tr>");
        }
        out.append("</table>");
    }

    private void events(Predicate<Timeline.Entry> shown) {
        out.append("<table><tr><th>s<th>host<th>what<th></tr>");
        for (Timeline.Entry entry : timeline.entries().stream().filter(shown).toList()) {
            out.append("<tr class=").append(text(entry.kind())).append("><td class=t>");
            out.append(String.format(Locale.ROOT, "%.3f", timeline.seconds(entry.atNs())));
            out.append("<td>").append(text(entry.host()));
            out.append("<td>").append(text(entry.event()));
            out.append("<td>").append(text(entry.detail())).append("</tr>");
        }
        out.append("</table>");
    }

    static String text(String raw) {
        return raw.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("'", "&#39;");
    }
}
