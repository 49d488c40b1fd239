package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.run.Jobs;
import io.quorumfence.agent.recovery.core.run.VmTracker;
import io.quorumfence.agent.recovery.host.Hypervisor.StopMeans;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StopCalls.Stop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Carries out the orders to stop this host's guests. {@link VmTracker} publishes each end as its order says. */
public final class GuestStops {
    /** A guest that is booting misses the power button, and Windows takes the first press to wake its display. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(5);

    /** A guest that has ignored the button for this long is also asked through its guest agent. */
    private static final long GUEST_AGENT_NS = TimeUnit.SECONDS.toNanos(10);

    /** An agent that was away for longer after the deadline must not destroy a guest when nobody expects it. */
    private static final long DESTROY_NS = TimeUnit.MINUTES.toNanos(1);

    /** A guest that ends this long after its deadline, as after installing updates, still gets its restart. */
    private static final long LATE_NS = TimeUnit.MINUTES.toNanos(30);

    /** An order in force. Its times are on the monotonic clock, which all processes of one boot share. */
    public record Pending(Stop order, long begunNs, long deadlineNs) {
        public boolean isWithdrawn() {
            return !order.destroys() && order.deadlineMs() == 0;
        }
    }

    /** One call to the hypervisor. The adapter gives its result to {@link #done}. */
    public record Step(VmId vm, long id, StopMeans means) {}

    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final Map<Step, Long> notBeforeNs = new HashMap<>();
    private final Map<VmId, String> troubles = new HashMap<>();

    GuestStops(HostCatalog catalog, VmTracker tracker, Jobs jobs) {
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
    }

    /** Of two orders in force, the owner's decides whether the VM restarts, and the earlier destruction stands. */
    public Receipt order(Stop order, long nowNs) {
        if (!runs(order)) {
            return new Receipt(false, "that run of the VM has ended");
        }
        if (jobs.isMigrating(order.vm()) && !order.destroys()) {
            return new Receipt(false, "it is migrating; wait for that, or abort it with virsh domjobabort");
        }
        Pending next = new Pending(order, nowNs, nowNs + TimeUnit.MILLISECONDS.toNanos(order.deadlineMs()));
        jobs.stopping.merge(
                order.vm(),
                next,
                (old, any) -> old.order.at().equals(order.at()) && isActive(old, nowNs) ? both(old, next) : next);
        jobs.asked.add(order.vm());
        return Receipt.ACCEPTED;
    }

    private static Pending both(Pending old, Pending next) {
        Pending timed =
                old.order.destroys() && (!next.order.destroys() || old.deadlineNs < next.deadlineNs) ? old : next;
        Stop order = timed.order;
        PlannedStop plan = old.order.plan() == null ? null : next.order.plan();
        return new Pending(
                new Stop(order.vm(), order.at(), order.deadlineMs(), order.destroys(), plan),
                old.begunNs,
                timed.deadlineNs);
    }

    /** What an owner has ordered meanwhile stands, without the force that the cell's order has added to it. */
    void cancelCellShutdown(long nowNs) {
        withdraw(order -> order.destroys() && order.plan() != null, nowNs);
        jobs.stopping.replaceAll((vm, stop) -> stop.order.destroys() && stop.order.deadlineMs() > 0
                ? new Pending(
                        new Stop(vm, stop.order.at(), stop.order.deadlineMs(), false, null),
                        stop.begunNs,
                        stop.deadlineNs)
                : stop);
    }

    /** Stops asking these guests. One that is already shutting down still gets its restart. */
    private void withdraw(Predicate<Stop> which, long nowNs) {
        jobs.stopping.replaceAll((vm, stop) -> which.test(stop.order)
                ? new Pending(
                        new Stop(vm, stop.order.at(), 0, false, stop.order.plan()),
                        stop.begunNs,
                        Math.min(nowNs, stop.deadlineNs))
                : stop);
    }

    /** What the next agent process needs. The adapter saves it before it carries a step out. */
    public List<Pending> pending() {
        return List.copyOf(jobs.stopping.values());
    }

    /** Call it before the first scan. */
    public void adopt(List<Pending> saved) {
        saved.forEach(stop -> jobs.stopping.putIfAbsent(stop.order.vm(), stop));
    }

    /** @param isEmptied this host is drained, or is shutting down */
    List<Step> step(boolean isEmptied, long nowNs) {
        if (!isEmptied) {
            withdraw(order -> order.plan() != null && !order.destroys(), nowNs);
        }
        jobs.stopping
                .values()
                .removeIf(stop -> !runs(stop.order)
                        || (stop.order.plan() == null
                                ? !isActive(stop, nowNs)
                                : !isEmptied && nowNs - stop.deadlineNs > LATE_NS));
        jobs.forced.retainAll(jobs.stopping.keySet());
        troubles.keySet().retainAll(jobs.stopping.keySet());
        notBeforeNs.values().removeIf(atNs -> nowNs >= atNs);
        jobs.asked.clear();
        List<Step> steps = new ArrayList<>();
        jobs.stopping.forEach((vm, stop) -> {
            for (StopMeans means : means(stop, nowNs)) {
                jobs.asked.add(vm);
                Step step = new Step(vm, stop.order.at().domainId(), means);
                if (notBeforeNs.putIfAbsent(step, Long.MAX_VALUE) == null) {
                    steps.add(step);
                    if (means == StopMeans.DESTROY) {
                        jobs.forced.add(vm);
                    }
                }
            }
        });
        return steps;
    }

    /** However its qemu then ends, the VM stays off. */
    boolean isStoppedByOperator(VmId vm) {
        Pending stop = jobs.stopping.get(vm);
        return stop != null && stop.order.plan() == null;
    }

    /** Whether recovery has asked the guest to shut down, and means to start it again. */
    boolean restarts(VmId vm) {
        Pending stop = jobs.stopping.get(vm);
        return stop != null && stop.order.plan() != null && !stop.isWithdrawn();
    }

    /** Whether the step takes one of the few turns. A call to a qemu that does not answer would keep it for good. */
    public boolean takesTurn(Step step) {
        return step.means == StopMeans.DESTROY || !jobs.stuck.contains(step.vm);
    }

    /** Whether a step that has waited for a thread is still wanted. */
    public boolean isDue(Step step, long nowNs) {
        Pending stop = jobs.stopping.get(step.vm);
        return stop != null && means(stop, nowNs).contains(step.means);
    }

    /** @param trouble the hypervisor's error; empty if there was none */
    public void done(Step step, String trouble, long nowNs) {
        notBeforeNs.put(step, nowNs + REPEAT_NS);
        if (step.means == StopMeans.DESTROY && !trouble.isEmpty()) {
            jobs.forced.remove(step.vm);
        }
        // Many guests have no guest agent.
        if (step.means != StopMeans.GUEST_AGENT) {
            troubles.put(step.vm, trouble);
        }
    }

    private List<StopMeans> means(Pending stop, long nowNs) {
        if (!isActive(stop, nowNs)) {
            return List.of();
        }
        if (nowNs >= stop.deadlineNs) {
            return List.of(StopMeans.DESTROY);
        }
        if (jobs.stuck.contains(stop.order.vm())) {
            return List.of();
        }
        // A guest that is asked during a migration would end on its destination, as if its owner had stopped it.
        if (jobs.isMigrating(stop.order.vm())) {
            return List.of(StopMeans.ABORT_MIGRATION);
        }
        return nowNs - stop.begunNs < GUEST_AGENT_NS
                ? List.of(StopMeans.POWER_BUTTON)
                : List.of(StopMeans.POWER_BUTTON, StopMeans.GUEST_AGENT);
    }

    /** Leaves out the orders that were withdrawn. */
    List<StopCalls.Asked> report(long nowNs) {
        return jobs.stopping.values().stream()
                .filter(stop -> runs(stop.order) && !stop.isWithdrawn())
                .map(stop -> new StopCalls.Asked(
                        stop.order.vm(),
                        stop.order.plan() != null,
                        !isActive(stop, nowNs),
                        troubles.getOrDefault(stop.order.vm(), "")))
                .toList();
    }

    /** Lets the coordinator order the overdue ones among these guests again. */
    void retry(Predicate<VmId> which) {
        withdraw(order -> !jobs.asked.contains(order.vm()) && which.test(order.vm()), Long.MAX_VALUE);
    }

    private static boolean isActive(Pending stop, long nowNs) {
        return nowNs - stop.deadlineNs < (stop.order.destroys() ? DESTROY_NS : 0);
    }

    private boolean runs(Stop order) {
        return catalog.entries()
                .vm(order.vm())
                .filter(entry -> tracker.runsHere(entry) && entry.at().equals(order.at()))
                .isPresent();
    }
}
