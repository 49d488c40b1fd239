package io.quorumfence.sim.table;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Some rows as Markdown tables. A layout appears only if every row has a result in it, so no gap passes for ok. */
final class Section {
    /** The worst comes last. */
    private static final List<String> WORDS = Stream.concat(
                    Stream.of(FaultTable.OK), Stream.of(Harm.values()).map(Harm::word))
            .toList();

    private final FaultTable table;
    private final List<Row> rows;
    private final List<Layout> layouts;

    Section(FaultTable table, Predicate<Row> which) {
        this.table = table;
        rows = Row.all().stream().filter(which).toList();
        layouts = Layout.ALL.stream()
                .filter(layout -> rows.stream().allMatch(row -> table.has(new Entry(row, layout))))
                .toList();
    }

    String all(String heading) {
        return results(heading, rows.stream());
    }

    /** The pairs that cost more than either of their faults in a cell of more than two hosts. */
    String harmful(String heading) {
        List<Layout> larger =
                layouts.stream().filter(layout -> layout.hosts() > 2).toList();
        return results(heading, rows.stream().filter(row -> larger.stream().anyMatch(layout -> isWorse(row, layout))));
    }

    String counts() {
        return WORDS.stream()
                .filter(word -> layouts.stream().anyMatch(layout -> count(word, layout) > 0))
                .map(word -> line(word, layout -> Long.toString(count(word, layout)), "%s (%s)"))
                .collect(Collectors.joining("", head("Worst result of the " + rows.size() + " pairs", "--:"), ""));
    }

    long count(String word, Layout layout) {
        return rows.stream().filter(row -> worst(row, layout).equals(word)).count();
    }

    private boolean isWorse(Row pair, Layout layout) {
        return pair.singles().allMatch(single -> rank(single, layout) < rank(pair, layout));
    }

    private int rank(Row row, Layout layout) {
        return table.of(row, layout).stream()
                .mapToInt(harm -> WORDS.indexOf(harm.word()))
                .max()
                .orElse(0);
    }

    private String worst(Row row, Layout layout) {
        return WORDS.get(rank(row, layout));
    }

    private String results(String heading, Stream<Row> shown) {
        return shown.map(row -> line(row.text(), layout -> worst(row, layout), "%s; with BMCs %s"))
                .collect(Collectors.joining("", head(heading, "---"), ""));
    }

    private String head(String heading, String rule) {
        return line(heading, layout -> layout.hosts() + (hasBmcResults(layout) ? " hosts" : " hosts without BMCs"), "")
                + line("---", layout -> rule, "").replace(" ", "");
    }

    private boolean hasBmcResults(Layout layout) {
        return layouts.contains(new Layout(layout.hosts(), true));
    }

    /** One cell for each number of hosts. It has two results only where BMCs make a difference. */
    private String line(String first, Function<Layout, String> result, String both) {
        return layouts.stream()
                .filter(layout -> !layout.hasBmcs())
                .map(layout -> {
                    String without = result.apply(layout);
                    String with = result.apply(new Layout(layout.hosts(), hasBmcResults(layout)));
                    return " | " + (without.equals(with) ? without : both.formatted(without, with));
                })
                .collect(Collectors.joining("", "| " + first, " |\n"));
    }
}
