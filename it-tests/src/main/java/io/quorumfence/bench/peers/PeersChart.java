package io.quorumfence.bench.peers;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The power losses as an SVG bar chart. All bars share one scale, and one that exceeds it ends in an arrow. */
public final class PeersChart {
    private static final int WIDTH = 720;
    private static final int LEFT = 190;
    private static final int ROW = 20;
    private static final int PIXELS_PER_SECOND = 7;
    private static final int SECONDS_MAX = 60;

    private final StringBuilder body = new StringBuilder();
    private int y = ROW;

    private PeersChart() {}

    public static String of(Trials trials) {
        PeersChart chart = new PeersChart();
        chart.text(10, "", "Seconds until the VM writes again: median (bar) and worst (line)");
        Arrays.stream(Fault.values())
                .filter(Fault::isPowerLoss)
                .filter(trials::shows)
                .forEach(fault -> chart.panel(trials, fault));
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" font-family="sans-serif" \
                font-size="13">
                <rect width="%1$d" height="%2$d" fill="white"/>
                %3$s</svg>
                """.formatted(WIDTH, chart.y + ROW, chart.body);
    }

    private void panel(Trials trials, Fault fault) {
        y += ROW * 3 / 2;
        text(10, " font-weight=\"bold\"", fault.title());
        for (Setup setup : trials.setups()) {
            List<Trial> some = trials.of(setup, fault);
            if (!some.isEmpty()) {
                y += ROW;
                bar(setup, Spread.of(some, Trial::writeSeconds));
            }
        }
    }

    private void bar(Setup setup, Spread spread) {
        text(LEFT - 8, " text-anchor=\"end\"", setup.title());
        body.append(String.format(
                Locale.ROOT,
                "<path d=\"M%d %dH%d%sH%1$dz\" fill=\"%s\"/>\n<path d=\"M%3$d %dH%d\" stroke=\"black\"/>\n",
                LEFT,
                y - 12,
                x(spread.median()),
                spread.median() > SECONDS_MAX ? "l8 7l-8 7" : "v14",
                setup.isOurs() ? "#1f6fb2" : "#a0a0a0",
                y - 5,
                x(spread.worst())));
        text(x(spread.worst()) + 12, "", spread.text());
    }

    private static int x(double seconds) {
        return LEFT + (int) Math.round(Math.min(seconds, SECONDS_MAX) * PIXELS_PER_SECOND);
    }

    private void text(int x, String attributes, String text) {
        body.append("<text x=\"" + x + "\" y=\"" + y + "\"" + attributes + ">" + text + "</text>\n");
    }
}
