package io.quorumfence.bench.peers;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The comparison as a Markdown table: a row for each power loss and each fault tried, a column for each setup. */
public final class PeersTable {
    private PeersTable() {}

    public static String of(Trials trials) {
        List<Setup> setups = trials.setups();
        StringBuilder table = new StringBuilder(row("fault", setups, Setup::title))
                .append("|---|")
                .append("--:|".repeat(setups.size()))
                .append('\n');
        for (Fault fault : Fault.values()) {
            if (!trials.shows(fault)) {
                continue;
            }
            table.append(row(
                    fault.title(),
                    setups,
                    setup -> times(trials, setup, fault, Trial::writeSeconds) + harm(trials.of(setup, fault))));
            if (fault.isPowerLoss()) {
                table.append(row(
                        "the same, until qemu starts",
                        setups,
                        setup -> times(trials, setup, fault, Trial::startSeconds)));
            }
            if (fault == Fault.POWER_LOSS_CEPH_ON_HOSTS) {
                table.append(row(
                        "the same, until the other guests write",
                        setups,
                        setup -> times(trials, setup, fault, Trial::stallSeconds)));
            }
        }
        return table.toString();
    }

    private static String row(String title, List<Setup> setups, Function<Setup, String> cell) {
        return setups.stream().map(cell).collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
    }

    private static String times(Trials all, Setup setup, Fault fault, Function<Trial, @Nullable Double> time) {
        List<Trial> trials = all.of(setup, fault);
        if (trials.isEmpty()) {
            return setup.takesPartIn(fault) ? "not run" : "–";
        }
        return Spread.of(trials, time).text() + (trials.size() == all.runs() ? "" : " (" + trials.size() + ")");
    }

    private static String harm(List<Trial> trials) {
        int killed = trials.stream().mapToInt(Trial::healthyKilled).sum();
        long twice = trials.stream().filter(Trial::secondWriter).count();
        return (killed == 0 ? "" : ", **" + killed + " killed**")
                + (twice == 0 ? "" : ", **second writer in " + twice + "**");
    }
}
