package io.quorumfence.sim.table;

import java.util.List;

/** One row in one layout. */
record Entry(Row row, Layout layout) {
    static final List<Entry> ALL = Row.all().stream()
            .flatMap(row -> row.layouts().stream().map(layout -> new Entry(row, layout)))
            .toList();

    /** Such as {@code power-loss 3+BMC}. */
    String name() {
        return row.name() + " " + layout;
    }
}
