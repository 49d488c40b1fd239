package io.quorumfence.lab.scenario;

import io.quorumfence.check.Evidence.Decision;
import io.quorumfence.check.VmStops;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.watch.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Future;

/** What the steps of one run share: the cell, when each step took effect, what the gate answered. Any thread. */
final class Stage {
    private final LiveCell cell;
    private final Map<String, Long> moments = new LinkedHashMap<>();
    private final Map<String, Decision> decisions = new LinkedHashMap<>();
    private final List<Future<?>> background = new ArrayList<>();
    private final List<VmStops.Order> orders = new ArrayList<>();
    private final List<Usage> usages = new ArrayList<>();
    private long checkedNs = System.nanoTime();

    Stage(LiveCell cell) {
        this.cell = cell;
    }

    LiveCell cell() {
        return cell;
    }

    synchronized void tookEffect(String step, long atNs) {
        moments.put(step, atNs);
    }

    /** When the step took effect; empty while it has not. */
    synchronized OptionalLong moment(String step) {
        Long at = moments.get(step);
        return at == null ? OptionalLong.empty() : OptionalLong.of(at);
    }

    synchronized void decided(Decision decision) {
        decisions.remove(decision.name());
        decisions.put(decision.name(), decision);
    }

    /** The last answer to each ask, in the order in which they came. */
    synchronized List<Decision> decisions() {
        return List.copyOf(decisions.values());
    }

    synchronized void runsInBackground(Future<?> step) {
        background.add(step);
    }

    synchronized boolean isBackgroundDone() {
        return background.stream().allMatch(Future::isDone);
    }

    synchronized void ordered(VmStops.Order order) {
        orders.add(order);
    }

    /** What steps did to VMs, oldest first. */
    synchronized List<VmStops.Order> orders() {
        return List.copyOf(orders);
    }

    /** A checkpoint has judged everything before this moment, and measured the programs. */
    synchronized void checked(long untilNs, List<Usage> measured) {
        checkedNs = untilNs;
        usages.addAll(measured);
    }

    synchronized long checkedNs() {
        return checkedNs;
    }

    synchronized List<Usage> usages() {
        return List.copyOf(usages);
    }
}
