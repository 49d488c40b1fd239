package io.quorumfence.sim.table;

import io.quorumfence.sim.world.BadInput;

/** The manual's tables of failures. Each stands between a marker with its name and the next {@value #END}. */
final class FailuresPage {
    static final String PATH = "docs/reference/failures.md";

    private static final String END = "<!-- end -->";

    private FailuresPage() {}

    static String filled(String page, FaultTable table) {
        Section singles = new Section(table, row -> !row.isPair() && !row.hasCommand());
        Section commands = new Section(table, row -> row.isPair() && row.hasCommand());
        page = filled(page, "counts", defaultPairs(table).counts());
        page = filled(page, "faults", singles.all("Fault"));
        page = filled(page, "pairs", defaultPairs(table).harmful("Faults"));
        return filled(page, "commands", commands.counts());
    }

    /** The pairs of faults without a command. */
    static Section defaultPairs(FaultTable table) {
        return new Section(table, row -> row.isPair() && !row.hasCommand());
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
}
