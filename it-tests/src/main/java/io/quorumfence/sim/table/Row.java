package io.quorumfence.sim.table;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One fault, or one pair in either order.
 *
 * @param onOtherHost whether the second fault strikes another host than the first
 * @param resetsForHangs whether the cell has {@code selfFence.hangingDisks: reset}
 */
record Row(List<TableFault> faults, boolean onOtherHost, boolean resetsForHangs) {
    private static final List<Integer> GAPS = List.of(2, 40);
    /** Longer than a lease and a proof, so that a stop which the last fault causes has happened. */
    private static final int SETTLE_SECONDS = 30;
    /** Longer than the lease of a lone host or {@code lostAfter}, with a failover and a boot. */
    private static final int PATIENCE_SECONDS = 360;

    /** The setting matters only where disks hang for longer than {@code lostAfter}. */
    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        Stream.of(TableFault.values()).forEach(fault -> rows.add(new Row(List.of(fault), false, false)));
        List<TableFault> paired = Stream.of(TableFault.values())
                .filter(fault -> fault.kind != TableFault.Kind.SINGLE)
                .toList();
        for (TableFault one : paired) {
            for (TableFault other : paired.subList(paired.indexOf(one), paired.size())) {
                if (one != other) {
                    rows.add(new Row(List.of(one, other), false, false));
                }
                if (one.kind == TableFault.Kind.HOST && other.kind == TableFault.Kind.HOST) {
                    rows.add(new Row(List.of(one, other), true, false));
                }
            }
        }
        return Stream.concat(
                        rows.stream(),
                        rows.stream()
                                .filter(Row::pullsStorageCable)
                                .map(row -> new Row(row.faults, row.onOtherHost, true)))
                .toList();
    }

    boolean pullsStorageCable() {
        return faults.contains(TableFault.STORAGE_CABLE);
    }

    boolean isPair() {
        return faults.size() == 2;
    }

    String name() {
        return faults.stream().map(TableFault::word).collect(Collectors.joining("+"))
                + (onOtherHost ? "/two-hosts" : "")
                + (resetsForHangs ? "/reset" : "");
    }

    /** For the manual. */
    String text() {
        String text = faults.stream().map(fault -> fault.text).collect(Collectors.joining(" + "));
        boolean areOnHosts = isPair() && faults.stream().allMatch(fault -> fault.kind == TableFault.Kind.HOST);
        return Character.toUpperCase(text.charAt(0))
                + text.substring(1)
                + (!areOnHosts ? "" : onOtherHost ? ", on two hosts" : ", on one host")
                + (resetsForHangs && !isPair() ? ", with `hangingDisks: reset`" : "");
    }

    /** The row of each of its faults alone. */
    Stream<Row> singles() {
        return faults.stream()
                .map(fault -> new Row(List.of(fault), false, resetsForHangs && fault == TableFault.STORAGE_CABLE));
    }

    /** The harms of all orders and gaps together. */
    Set<Harm> play(Layout layout, Optional<Consumer<String>> timeline) {
        Set<Harm> harms = EnumSet.noneOf(Harm.class);
        List<TableFault> reversed = List.of(faults.get(faults.size() - 1), faults.get(0));
        for (List<TableFault> order :
                isPair() ? Stream.of(faults, reversed).distinct().toList() : List.of(faults)) {
            for (int gap : isPair() ? GAPS : List.of(0)) {
                Site site = new Site(layout, resetsForHangs, timeline.isPresent());
                play(site, order, gap);
                harms.addAll(site.vms.harms());
                timeline.ifPresent(out -> {
                    out.accept("=== " + layout + " " + order + " " + gap + " s apart: " + site.vms.harms());
                    site.cell.trace.lines().forEach(out);
                });
            }
        }
        return harms;
    }

    private void play(Site site, List<TableFault> order, int gap) {
        long overNs = 0;
        for (int i = 0; i < order.size(); i++) {
            site.run(i * gap);
            order.get(i).strike.accept(site, site.cell.host(onOtherHost ? i : 0));
            overNs = Math.max(overNs, site.cell.time.nowNs() + order.get(i).seconds * Site.SECOND);
        }
        site.cell.time.runUntil(overNs + SETTLE_SECONDS * Site.SECOND);
        // Without the setting, only a reset for another reason ends such a hang, and that is over sooner.
        site.await(
                pullsStorageCable() && !resetsForHangs ? SETTLE_SECONDS : PATIENCE_SECONDS, () -> site.vms.down() == 0);
    }
}
