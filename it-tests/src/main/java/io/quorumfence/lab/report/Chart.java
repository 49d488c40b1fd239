package io.quorumfence.lab.report;

import static io.quorumfence.lab.report.HtmlReport.text;

import io.quorumfence.check.Downtime;
import io.quorumfence.check.Evidence;
import io.quorumfence.check.Evidence.Presence;
import io.quorumfence.lab.watch.Timeline;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The run as one picture: each host's state, steps and VM processes, then each VM's outages. */
final class Chart {
    private static final int LEFT = 90;
    private static final int RIGHT = 20;
    private static final int ROW = 18;
    private static final int BAR = 12;
    private static final String GOOD = "#7cc08a";
    private static final String BAD = "#c62828";
    private static final String WAITING = "#f0c24b";
    private static final String OFF = "#333333";
    private static final String SILENT = "#b5b5b5";
    private static final String PROCESS = "#8899cc";
    private static final String STEP = "#2233bb";
    private static final String CLAIM = "#b03ab0";
    /** The ends of timeline events that change a host's state, and the colour of the new state. */
    private static final Map<String, String> STATES = Map.of(
            " is off", OFF,
            " is powered", SILENT,
            "'s agent is gone", SILENT,
            "'s agent does not answer", SILENT,
            " is STARTING", WAITING,
            " is JOINING", WAITING,
            " is JOINED", GOOD,
            " is LATCHED", BAD);

    private final Timeline timeline;
    private final List<Timeline.Entry> entries;
    private final Evidence evidence;
    private final int width;
    private final long fromNs;
    private final long untilNs;
    private final StringBuilder out = new StringBuilder();
    private int y = ROW;

    Chart(Timeline timeline, Evidence evidence, int width) {
        this.timeline = timeline;
        this.entries = timeline.entries();
        this.evidence = evidence;
        this.width = width;
        this.fromNs = entries.stream()
                .filter(entry -> entry.kind().equals("step"))
                .findFirst()
                .map(entry -> Math.max(timeline.zeroNs(), entry.atNs() - 3_000_000_000L))
                .orElse(timeline.zeroNs());
        this.untilNs = entries.stream()
                .filter(entry -> !entry.kind().equals("lab"))
                .mapToLong(entry -> entry.atNs() + 1_000_000_000L)
                .max()
                .orElse(fromNs + 1);
    }

    String html(List<String> hosts, List<Downtime> downtimes) {
        hosts.forEach(this::host);
        downtimes.forEach(this::outages);
        axis();
        for (Timeline.Entry entry : entries) {
            if (entry.kind().equals("check") || entry.event().startsWith("answered ")) {
                rect(x(entry.atNs()), ROW - 4, 1.5, y - ROW + 4, "#117722", label(entry));
            }
        }
        return "<svg width=" + width + " height=" + y + " role=img aria-label='hosts and VMs over time'>" + out
                + "</svg><p>Host: " + key(GOOD, "joined") + key(WAITING, "joining") + key(BAD, "lease expired")
                + key(SILENT, "agent silent") + key(OFF, "off") + key(STEP, "step") + key(CLAIM, "fence claim")
                + key(PROCESS, "VM process") + "<br>VM: " + key(GOOD, "writing") + key(WAITING, "paused")
                + key(BAD, "stopped")
                + "<br>Green lines are checkpoints and answers of the gate. Point at a mark to read it.</p>";
    }

    private void host(String host) {
        name(host, true);
        Optional<Timeline.Entry> state = Optional.empty();
        for (Timeline.Entry entry : entries) {
            // The observers of power and of the agent report the same power loss in either order.
            boolean staysOff =
                    state.filter(known -> known.event().endsWith(" is off")).isPresent()
                            && !entry.event().endsWith(" is powered");
            if (entry.host().equals(host) && colour(entry) != null && !staysOff) {
                state.ifPresent(known -> state(known, entry.atNs()));
                state = Optional.of(entry);
            }
        }
        state.ifPresent(known -> state(known, untilNs));
        for (Timeline.Entry entry : entries) {
            boolean step = entry.kind().equals("step") && entry.event().startsWith("begin ");
            boolean claim = entry.event().startsWith("claim ");
            if ((step || claim) && HtmlReport.concerns(entry, host)) {
                rect(x(entry.atNs()) - 1, step ? y - 5 : y + BAR - 4, 2.5, 9, step ? STEP : CLAIM, label(entry));
            }
        }
        y += ROW;
        List<Presence> processes = evidence.presences().stream()
                .filter(presence -> presence.host().equals(host))
                .toList();
        for (String vm :
                processes.stream().map(Presence::vm).distinct().sorted().toList()) {
            name("\u2003" + vm, false);
            processes.stream()
                    .filter(presence -> presence.vm().equals(vm))
                    .forEach(presence -> bar(presence.fromNs(), presence.untilNs(), PROCESS, vm + " on " + host));
            y += ROW - 3;
        }
        y += ROW / 2 + 3;
    }

    private void state(Timeline.Entry entry, long endNs) {
        bar(entry.atNs(), endNs, String.valueOf(colour(entry)), label(entry));
    }

    private static @Nullable String colour(Timeline.Entry entry) {
        return entry.event().startsWith(entry.host())
                ? STATES.get(entry.event().substring(entry.host().length()))
                : null;
    }

    private void outages(Downtime downtime) {
        name(downtime.vm(), true);
        evidence.writes().stream()
                .filter(write -> write.vm().equals(downtime.vm()))
                .findFirst()
                .ifPresent(first -> bar(first.byNs(), untilNs, GOOD, downtime.vm() + " writes"));
        for (Downtime.Outage outage : downtime.outages()) {
            bar(
                    outage.fromNs(),
                    outage.end() == Downtime.End.STILL_DOWN ? untilNs : outage.untilNs(),
                    outage.end() == Downtime.End.RESUMED ? WAITING : BAD,
                    String.format(Locale.ROOT, "%s does not write for %.1f s", downtime.vm(), outage.seconds()));
        }
        y += ROW;
    }

    /** About ten labels, at round numbers of the timeline's seconds. */
    private void axis() {
        double tenth = Math.max(1, (untilNs - fromNs) / 1e10);
        long power = Math.round(Math.pow(10, Math.floor(Math.log10(tenth))));
        long step = power * (tenth / power > 5 ? 10 : tenth / power > 2 ? 5 : 2);
        long first = ((long) timeline.seconds(fromNs) / step + 1) * step;
        for (long second = first; second < timeline.seconds(untilNs); second += step) {
            out.append(String.format(
                    Locale.ROOT,
                    "<text x=%.1f y=9 text-anchor=middle>%d s</text>",
                    x(timeline.zeroNs() + second * 1_000_000_000L),
                    second));
        }
    }

    private void name(String name, boolean bold) {
        out.append("<text x=0 y=").append(y + BAR - 2).append(bold ? " font-weight=bold>" : ">");
        out.append(text(name)).append("</text>");
    }

    private void bar(long beginNs, long endNs, String colour, String title) {
        if (endNs > fromNs) {
            rect(x(beginNs), y, Math.max(1, x(endNs) - x(beginNs)), BAR, colour, title);
        }
    }

    private void rect(double left, int top, double wide, int high, String colour, String title) {
        out.append(String.format(
                Locale.ROOT,
                "<rect x=%.1f y=%d width=%.1f height=%d fill='%s'><title>%s</title></rect>",
                left,
                top,
                wide,
                high,
                colour,
                text(title)));
    }

    private String label(Timeline.Entry entry) {
        return String.format(
                Locale.ROOT, "%.1f s: %s %s", timeline.seconds(entry.atNs()), entry.event(), entry.detail());
    }

    private static String key(String colour, String meaning) {
        return "<span style='color:" + colour + "'>&#9632;</span>&nbsp;" + meaning + " &nbsp;";
    }

    private double x(long atNs) {
        double share = (double) (atNs - fromNs) / Math.max(1, untilNs - fromNs);
        return LEFT + Math.max(0, Math.min(1, share)) * (width - LEFT - RIGHT);
    }
}
