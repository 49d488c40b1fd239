package io.quorumfence.sim.table;

import io.quorumfence.sim.world.BadInput;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The manual's tables of failures. Each stands between a marker with its name and the next {@value #END}. */
final class FailuresPage {
    static final String PATH = "docs/reference/failures.md";

    private static final String END = "<!-- end -->";
    private static final String HOSTS = " | 2 hosts | 3 hosts | 5 hosts |\n";

    private FailuresPage() {}

    static String filled(String page, FaultTable table) {
        List<Row> singles = Row.all().stream().filter(row -> !row.isPair()).toList();
        List<Row> pairs = Row.all().stream()
                .filter(row -> row.isPair() && row.pullsStorageCable() == row.resetsForHangs())
                .toList();
        List<Row> harmful = pairs.stream()
                .filter(row -> Layout.ALL.stream().anyMatch(layout -> isWorseThanItsFaults(row, layout, table)))
                .toList();
        page = filled(page, "faults", rows("Fault", singles, table));
        page = filled(page, "counts", counts(pairs, table));
        return filled(page, "pairs", rows("Faults", harmful, table));
    }

    private static String filled(String page, String name, String text) {
        String marker = "<!-- ./qf sim table --write: " + name + " -->\n";
        int at = page.indexOf(marker);
        int end = page.indexOf(END, at);
        if (at < 0 || end < 0) {
            throw new BadInput(PATH + " lacks the line " + marker.strip() + ", or " + END + " after it");
        }
        return page.substring(0, at) + marker + "\n" + text + "\n" + page.substring(end);
    }

    private static boolean isWorseThanItsFaults(Row row, Layout layout, FaultTable table) {
        Set<Harm> own = new HashSet<>(table.of(row, layout));
        row.singles().forEach(single -> own.removeAll(table.of(single, layout)));
        return !own.isEmpty();
    }

    private static String rows(String heading, List<Row> rows, FaultTable table) {
        return rows.stream()
                .map(row -> line(row.text(), layout -> worst(table.of(row, layout)), "%s; with BMCs %s"))
                .collect(Collectors.joining("", "| " + heading + HOSTS + "|---|---|---|---|\n", ""));
    }

    private static String worst(Set<Harm> harms) {
        return harms.stream().max(Comparator.naturalOrder()).map(Harm::word).orElse("ok");
    }

    private static String counts(List<Row> pairs, FaultTable table) {
        return Stream.of("ok", Harm.LATE.word(), Harm.DOWN.word(), Harm.STOPPED.word())
                .map(word -> line(word, layout -> count(word, pairs, layout, table), "%s (%s)"))
                .collect(Collectors.joining(
                        "", "| Worst result of the " + pairs.size() + " pairs" + HOSTS + "|---|--:|--:|--:|\n", ""));
    }

    private static String count(String word, List<Row> pairs, Layout layout, FaultTable table) {
        return Long.toString(pairs.stream()
                .filter(row -> worst(table.of(row, layout)).equals(word))
                .count());
    }

    /** One cell for each number of hosts. It has two results only where BMCs make a difference. */
    private static String line(String first, Function<Layout, String> result, String both) {
        return Layout.ALL.stream()
                .filter(layout -> !layout.hasBmcs())
                .map(layout -> {
                    String without = result.apply(layout);
                    String with = result.apply(new Layout(layout.hosts(), true));
                    return without.equals(with) ? without : both.formatted(without, with);
                })
                .collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
    }
}
