package io.quorumfence.lab.report;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.check.Downtime;
import io.quorumfence.lab.watch.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a run measured and did not judge.
 *
 * @param usages the samples of all checkpoints, oldest first
 */
public record Measures(List<Downtime> downtimes, List<Usage> usages) {
    public static final Measures NONE = new Measures(List.of(), List.of());

    public Measures {
        downtimes = List.copyOf(downtimes);
        usages = List.copyOf(usages);
    }

    /** A heading, then one row for each VM. */
    List<List<String>> downtimeTable() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("VM", "down, s", "longest, s", "outages", "restarts", "at the end"));
        for (Downtime down : downtimes) {
            rows.add(List.of(
                    down.vm(),
                    String.valueOf(tenths(down.seconds())),
                    String.valueOf(tenths(down.longestSeconds())),
                    String.valueOf(down.outages().size()),
                    String.valueOf(down.restarts()),
                    down.isStillDown() ? "down" : "running"));
        }
        return rows;
    }

    /** A heading, then one row for each program: its first, middle and last checkpoint. */
    List<List<String>> usageTable() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("program", "memory, MiB", "threads", "descriptors", "disk, KiB", "restarted"));
        byProgram()
                .forEach((program, samples) -> rows.add(List.of(
                        program,
                        change(samples, usage -> Math.round(usage.residentKiB() / 1024.0)),
                        change(samples, Usage::threads),
                        change(samples, Usage::descriptors),
                        change(samples, Usage::diskKiB),
                        samples.get(0).pid() == last(samples).pid() ? "no" : "yes")));
        return rows;
    }

    /** Both tables for a terminal. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (List<List<String>> table : List.of(downtimeTable(), usageTable())) {
            if (table.size() > 1) {
                table.forEach(row -> lines.add(row.stream()
                        .map(cell -> String.format(Locale.ROOT, "%-21s", cell))
                        .collect(Collectors.joining())
                        .strip()));
                lines.add("");
            }
        }
        return lines;
    }

    void addTo(ObjectNode json) {
        ObjectNode vms = json.putObject("downtime");
        downtimes.forEach(down -> vms.putObject(down.vm())
                .put("seconds", tenths(down.seconds()))
                .put("longestSeconds", tenths(down.longestSeconds()))
                .put("outages", down.outages().size())
                .put("restarts", down.restarts())
                .put("stillDown", down.isStillDown()));
        if (!usages.isEmpty()) {
            ObjectNode programs = json.putObject("resources");
            byProgram().forEach((program, samples) -> {
                ObjectNode course = programs.putObject(program);
                put(course.putObject("first"), samples.get(0));
                put(course.putObject("middle"), middle(samples));
                put(course.putObject("last"), last(samples));
                course.put("restarted", samples.get(0).pid() != last(samples).pid());
            });
        }
    }

    private static void put(ObjectNode json, Usage usage) {
        json.put("residentKiB", usage.residentKiB())
                .put("threads", usage.threads())
                .put("descriptors", usage.descriptors())
                .put("diskKiB", usage.diskKiB());
    }

    private Map<String, List<Usage>> byProgram() {
        return usages.stream().collect(Collectors.groupingBy(Usage::program, LinkedHashMap::new, Collectors.toList()));
    }

    private static String change(List<Usage> samples, ToLongFunction<Usage> figure) {
        return Stream.of(samples.get(0), middle(samples), last(samples))
                .map(usage -> Long.toString(figure.applyAsLong(usage)))
                .collect(Collectors.joining(", "));
    }

    /** Tells a leak, which goes on in the second half, from warming up. */
    private static Usage middle(List<Usage> samples) {
        return samples.get(samples.size() / 2);
    }

    private static Usage last(List<Usage> samples) {
        return samples.get(samples.size() - 1);
    }

    private static double tenths(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
