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
 * One fault or command, or one pair in either order.
 *
 * @param onOtherHost whether the second fault strikes another host than the first
 */
record Row(List<TableFault> faults, boolean onOtherHost) {
    /** Before the first fault is noticed, while its host is being fenced, and after the failover. */
    private static final List<Integer> GAPS = List.of(2, 15, 40);

    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        Stream.of(TableFault.values()).forEach(fault -> rows.add(new Row(List.of(fault), false)));
        List<TableFault> paired = Stream.of(TableFault.values())
                .filter(fault -> fault.kind == TableFault.Kind.HOST || fault.kind == TableFault.Kind.CELL)
                .toList();
        for (TableFault one : paired) {
            paired.subList(paired.indexOf(one), paired.size()).forEach(other -> addPair(rows, one, other));
        }
        Stream.of(TableFault.values())
                .filter(command -> command.kind == TableFault.Kind.COMMAND)
                .forEach(command -> TableFault.BESIDE_COMMANDS.forEach(fault -> addPair(rows, command, fault)));
        return rows;
    }

    private static void addPair(List<Row> rows, TableFault one, TableFault other) {
        if (one != other) {
            rows.add(new Row(List.of(one, other), false));
        }
        if (one.hasHost() && other.hasHost()) {
            rows.add(new Row(List.of(one, other), true));
        }
    }

    boolean hasCommand() {
        return faults.get(0).kind == TableFault.Kind.COMMAND;
    }

    /** A command and a fault involve at most three hosts, so they are not played on five. */
    List<Layout> layouts() {
        return Layout.ALL.stream()
                .filter(layout -> !hasCommand() || layout.hosts() <= 3)
                .toList();
    }

    boolean isPair() {
        return faults.size() == 2;
    }

    String name() {
        return faults.stream().map(TableFault::word).collect(Collectors.joining("+"))
                + (onOtherHost ? "/two-hosts" : "");
    }

    /** For the manual. */
    String text() {
        String text = faults.stream().map(fault -> fault.text).collect(Collectors.joining(" + "));
        boolean areOnHosts = isPair() && faults.stream().allMatch(TableFault::hasHost);
        return Character.toUpperCase(text.charAt(0))
                + text.substring(1)
                + (!areOnHosts ? "" : onOtherHost ? ", on two hosts" : ", on one host");
    }

    /** The row of each of its faults alone. */
    Stream<Row> singles() {
        return faults.stream().map(fault -> new Row(List.of(fault), false));
    }

    /**
     * The harms of all orders and gaps together.
     *
     * @param extraSeconds how long each run goes on after it has settled
     */
    Set<Harm> play(Layout layout, int extraSeconds, Optional<Consumer<String>> timeline) {
        Set<Harm> harms = EnumSet.noneOf(Harm.class);
        List<TableFault> reversed = List.of(faults.get(faults.size() - 1), faults.get(0));
        for (List<TableFault> order :
                isPair() ? Stream.of(faults, reversed).distinct().toList() : List.of(faults)) {
            for (int gap : isPair() ? GAPS : List.of(0)) {
                Site site = new Site(layout, fresh -> prepare(fresh, order), timeline.isPresent());
                play(site, order, gap);
                site.run(extraSeconds);
                harms.addAll(site.vms.harms());
                timeline.ifPresent(out -> {
                    out.accept("=== " + layout + " " + order + " " + gap + " s apart: " + site.vms.harms());
                    site.cell.trace.lines().forEach(out);
                });
            }
        }
        return harms;
    }

    private void prepare(Site site, List<TableFault> order) {
        if (hasCommand()) {
            site.operator.prepare(faults.get(0), site.cell.host(hostOf(order.indexOf(faults.get(0)))));
        }
    }

    private void play(Site site, List<TableFault> order, int gap) {
        for (int i = 0; i < order.size(); i++) {
            site.run(i * gap);
            order.get(i).strike.accept(site, site.cell.host(hostOf(i)));
            site.settling.expectChange(order.get(i).seconds);
        }
        site.settle();
    }

    /** The index of the host that the first or the second fault strikes. */
    private int hostOf(int position) {
        return onOtherHost ? position : 0;
    }
}
