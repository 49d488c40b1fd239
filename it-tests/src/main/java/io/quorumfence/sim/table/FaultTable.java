package io.quorumfence.sim.table;

import io.quorumfence.sim.world.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What each row has cost in each layout. Its text form, {@value #RESULTS}, has a line for each entry. */
public final class FaultTable {
    static final String RESULTS = "bench/fault-table.txt";

    private static final String HEAD = "# Written by ./qf sim table --write.";
    static final String OK = "ok";

    /** By the entry's name. */
    private final Map<String, Set<Harm>> harms;

    private FaultTable(Map<String, Set<Harm>> harms) {
        this.harms = harms;
    }

    /**
     * Plays the entries on all processors.
     *
     * @param only matches the beginning of an entry's name, such as {@code power-loss 3+BMC}
     * @param timeline gets the timeline of every run, which then run one after the other
     */
    public static FaultTable play(Pattern only, Optional<Consumer<String>> timeline) {
        return play(only, timeline, line -> {});
    }

    /** The same, and tells each entry's line as soon as it is known, on any thread. */
    public static FaultTable play(Pattern only, Optional<Consumer<String>> timeline, Consumer<String> done) {
        List<Entry> entries = Entry.ALL.stream()
                .filter(entry -> only.matcher(entry.name()).lookingAt())
                .toList();
        if (entries.isEmpty()) {
            throw new BadInput("no entry of the table matches " + only);
        }
        return play(entries, 0, timeline, done);
    }

    /** @param extraSeconds how long each run goes on after it has settled */
    static FaultTable play(
            List<Entry> entries, int extraSeconds, Optional<Consumer<String>> timeline, Consumer<String> done) {
        Map<String, Set<Harm>> harms = new ConcurrentSkipListMap<>();
        FaultTable table = new FaultTable(harms);
        Queue<Entry> left = new ConcurrentLinkedQueue<>(entries);
        IntStream.range(0, timeline.isPresent() ? 1 : Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(worker -> {
                    for (Entry entry = left.poll(); entry != null; entry = left.poll()) {
                        harms.put(entry.name(), entry.row().play(entry.layout(), extraSeconds, timeline));
                        done.accept(table.line(entry.name()));
                    }
                });
        return table;
    }

    /** The results that a checkout has recorded. */
    public static FaultTable recorded(Path root) throws IOException {
        Map<String, Set<Harm>> harms = new TreeMap<>();
        for (String line : Files.readAllLines(root.resolve(RESULTS))) {
            int colon = line.indexOf(": ");
            if (!line.startsWith("#") && colon > 0) {
                harms.put(
                        line.substring(0, colon),
                        Stream.of(line.substring(colon + 2).split(" "))
                                .filter(word -> !word.equals(OK))
                                .map(word -> Harm.valueOf(word.toUpperCase(Locale.ROOT)))
                                .collect(Collectors.toCollection(TreeSet::new)));
            }
        }
        return new FaultTable(harms);
    }

    /** Records these results beside those of the entries that were not played, and writes all into the manual. */
    public void write(Path root) throws IOException {
        FaultTable all = recorded(root);
        all.harms.putAll(harms);
        all.harms.keySet().retainAll(Entry.ALL.stream().map(Entry::name).collect(Collectors.toSet()));
        Files.write(
                root.resolve(RESULTS),
                Stream.concat(Stream.of(HEAD), all.harms.keySet().stream().map(all::line))
                        .toList());
        Path page = root.resolve(FailuresPage.PATH);
        Files.writeString(page, FailuresPage.filled(Files.readString(page), all));
    }

    /** One line for each entry with harm. */
    public List<String> lines() {
        return harms.keySet().stream()
                .filter(name -> !of(name).isEmpty())
                .map(this::line)
                .toList();
    }

    /** The entries with a harm that is neither recorded nor milder than a recorded {@link Harm#DOWN}. */
    public List<String> worseThan(FaultTable recorded) {
        return harms.keySet().stream()
                .filter(name -> of(name).stream().anyMatch(harm -> !isCovered(harm, recorded.of(name))))
                .map(this::line)
                .toList();
    }

    private static boolean isCovered(Harm harm, Set<Harm> recorded) {
        return harm != Harm.UNSAFE && (recorded.contains(harm) || (harm == Harm.LATE && recorded.contains(Harm.DOWN)));
    }

    boolean has(Entry entry) {
        return harms.containsKey(entry.name());
    }

    Set<Harm> of(Row row, Layout layout) {
        return of(new Entry(row, layout).name());
    }

    private Set<Harm> of(String name) {
        return harms.getOrDefault(name, Set.of());
    }

    private String line(String name) {
        String words = of(name).stream().map(Harm::word).collect(Collectors.joining(" "));
        return name + ": " + (words.isEmpty() ? OK : words);
    }
}
