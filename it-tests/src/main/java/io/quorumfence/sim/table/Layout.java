package io.quorumfence.sim.table;

import java.util.List;
import java.util.stream.Stream;

/** One column of the table. */
record Layout(int hosts, boolean hasBmcs) {
    static final List<Layout> ALL = Stream.of(2, 3, 5)
            .flatMap(hosts -> Stream.of(new Layout(hosts, false), new Layout(hosts, true)))
            .toList();

    @Override
    public String toString() {
        return hosts + (hasBmcs ? "+BMC" : "");
    }
}
