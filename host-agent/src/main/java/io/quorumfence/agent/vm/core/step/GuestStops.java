package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.PendingStop;
import io.quorumfence.agent.vm.core.shutdown.CellShutdown;
import io.quorumfence.agent.vm.core.shutdown.ShutdownBinding;
import io.quorumfence.agent.vm.core.step.HostCommand.Stops;
import io.quorumfence.agent.vm.host.port.Hypervisor.StopMeans;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StopCalls.Stop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stops this host's guests, and powers the host off for a shutdown of the cell. Twice a second it finds the means that
 * each order calls for, saves the orders, and applies the means. A scan then publishes each end as its order says.
 */
final class GuestStops {

    private static final long LOOK_NS = 500 * Agenda.MILLI;
    /** Of each means. A call to a guest agent can keep one of libvirt's twenty workers for a minute. */
    private static final int AT_ONCE = 4;
    /** A guest that is booting misses the power button, and Windows takes the first press to wake its display. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(5);

    /** A guest that has ignored the button for this long is also asked through its guest agent. */
    private static final long GUEST_AGENT_NS = TimeUnit.SECONDS.toNanos(10);

    /** An agent that was away for longer after the deadline must not destroy a guest when nobody expects it. */
    private static final long DESTROY_NS = TimeUnit.MINUTES.toNanos(1);

    /** A guest that ends this long after its deadline, as after installing updates, still gets its restart. */
    private static final long LATE_NS = TimeUnit.MINUTES.toNanos(30);

    /** One call to the hypervisor. */
    private record Step(VmId vm, long id, StopMeans means) {}

    private final Agenda agenda;
    private final RecoveryCore core;
    private final Jobs jobs;
    private final Map<Step, Long> notBeforeNs = new HashMap<>();
    private final List<Step> underWay = new ArrayList<>();
    private final Map<VmId, String> troubles = new HashMap<>();
    private Stops saved = Stops.NONE;

    GuestStops(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
        jobs = core.jobs;
    }

    /** Of two orders in force, the owner's decides whether the VM restarts, and the earlier destruction stands. */
    Receipt order(Stop order) {
        if (!runs(order)) {
            return new Receipt(false, "that run of the VM has ended");
        }
        if (jobs.isMigrating(order.vm()) && !order.destroys()) {
            return new Receipt(false, "it is migrating; wait for that, or abort it with virsh domjobabort");
        }
        PendingStop next =
                new PendingStop(order, agenda.nowNs, agenda.nowNs + TimeUnit.MILLISECONDS.toNanos(order.deadlineMs()));
        jobs.stopping.merge(
                order.vm(),
                next,
                (old, any) -> old.order().at().equals(order.at()) && isActive(old) ? both(old, next) : next);
        jobs.asked.add(order.vm());
        return Receipt.ACCEPTED;
    }

    private static PendingStop both(PendingStop old, PendingStop next) {
        PendingStop timed = old.order().destroys() && (!next.order().destroys() || old.deadlineNs() < next.deadlineNs())
                ? old
                : next;
        Stop order = timed.order();
        PlannedStop plan = old.order().plan() == null ? null : next.order().plan();
        return new PendingStop(
                new Stop(order.vm(), order.at(), order.deadlineMs(), order.destroys(), plan),
                old.begunNs(),
                timed.deadlineNs());
    }

    /** Goes on for good, also while the hypervisor does not answer. */
    void look() {
        Scan.Cell cell = agenda.cell();
        boolean powersOff = core.cellShutdown.step(cell, core.shutdown.hasBegun(), this::order, agenda.nowNs);
        ShutdownBinding binding = core.cellShutdown.binding();
        binding.observe(cell);
        binding.powersOffFor(
                core.cellShutdown.needsHost() ? 0 : core.shutdown.cellOrder().orElse(0L));
        dropEndedOrders();
        List<Step> steps = dueSteps();
        save(() -> {
            agenda.after(LOOK_NS, this::look);
            steps.forEach(this::awaitTurn);
            if (powersOff) {
                String limit = "; it gives up if that lasts a minute";
                agenda.issue(
                        new HostCommand.PowerOff(),
                        done -> {},
                        failure -> agenda.warn("cannot power this host off: " + failure.why() + limit));
            }
        });
    }

    private void dropEndedOrders() {
        boolean isEmptied = core.isShuttingDown() || core.catalog.entries().isDrained(core.self);
        if (!isEmptied) {
            jobs.withdrawStops(order -> order.plan() != null && !order.destroys(), agenda.nowNs);
        }
        jobs.stopping
                .values()
                .removeIf(stop -> !runs(stop.order())
                        || (stop.order().plan() == null
                                ? !isActive(stop)
                                : !isEmptied && agenda.nowNs - stop.deadlineNs() > LATE_NS));
        jobs.forced.retainAll(jobs.stopping.keySet());
        troubles.keySet().retainAll(jobs.stopping.keySet());
    }

    private List<Step> dueSteps() {
        notBeforeNs.values().removeIf(atNs -> agenda.nowNs >= atNs);
        jobs.asked.clear();
        List<Step> steps = new ArrayList<>();
        jobs.stopping.forEach((vm, stop) -> {
            for (StopMeans means : means(stop)) {
                jobs.asked.add(vm);
                Step step = new Step(vm, stop.order().at().domainId(), means);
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

    private List<StopMeans> means(PendingStop stop) {
        if (!isActive(stop)) {
            return List.of();
        }
        if (agenda.nowNs >= stop.deadlineNs()) {
            return List.of(StopMeans.DESTROY);
        }
        // To ask a guest would resume it.
        if (jobs.secondWriters.contains(stop.order().vm())) {
            return stop.order().destroys() ? List.of(StopMeans.DESTROY) : List.of();
        }
        if (jobs.stuck.contains(stop.order().vm())) {
            return List.of();
        }
        // A guest that is asked during a migration would end on its destination, as if its owner had stopped it.
        if (jobs.isMigrating(stop.order().vm())) {
            return List.of(StopMeans.ABORT_MIGRATION);
        }
        return agenda.nowNs - stop.begunNs() < GUEST_AGENT_NS
                ? List.of(StopMeans.POWER_BUTTON)
                : List.of(StopMeans.POWER_BUTTON, StopMeans.GUEST_AGENT);
    }

    /** The next agent process would otherwise take a guest's end for its owner's wish. */
    private void save(Runnable then) {
        Stops now = new Stops(List.copyOf(jobs.stopping.values()), core.cellShutdown.taken());
        if (now.equals(saved)) {
            then.run();
            return;
        }
        log(now);
        saved = now;
        agenda.attempt(now, failure -> {
            failure.ifPresent(one ->
                    agenda.warn("if this agent restarts, the guests that it is stopping will stay off: " + one.why()));
            then.run();
        });
    }

    private void log(Stops now) {
        CellShutdown.Taken cell = now.cell();
        if (cell != null && !cell.equals(saved.cell())) {
            agenda.info("the shutdown of the cell that " + cell.order().by() + " has ordered "
                    + (cell.order().cancelled() ? "is cancelled" : "is under way"));
        }
        now.guests().stream()
                .filter(stop -> stop.order().deadlineMs() > 0 && !saved.guests().contains(stop))
                .forEach(stop ->
                        agenda.info("asking the guest of VM " + stop.order().vm() + " to shut down within "
                                + Phrases.roughly(stop.order().deadlineMs())));
    }

    private void awaitTurn(Step step) {
        agenda.await(() -> turnsTaken(step.means) < AT_ONCE, Agenda.YEARS, () -> {
            underWay.add(step);
            agenda.issue(new HostCommand.Connect(), to -> apply(step, to), failure -> done(step, failure.why()));
        });
    }

    /** A call to a qemu that does not answer would keep its turn for good, so it does not count. */
    private long turnsTaken(StopMeans means) {
        return underWay.stream()
                .filter(step -> step.means == means && (means == StopMeans.DESTROY || !jobs.stuck.contains(step.vm)))
                .count();
    }

    private void apply(Step step, long connection) {
        Consumer<Optional<Call.Failure>> ended = failure -> {
            agenda.issue(new HostCommand.Disconnect(connection));
            done(step, failure.map(Call.Failure::why).orElse(""));
        };
        // The order may have been withdrawn while the step waited for its turn and its connection.
        PendingStop stop = jobs.stopping.get(step.vm);
        if (stop == null || !means(stop).contains(step.means)) {
            ended.accept(Optional.empty());
            return;
        }
        if (step.means == StopMeans.DESTROY) {
            agenda.warn("stopping VM " + step.vm + " by force");
        }
        agenda.attempt(new HostCommand.StopGuest(connection, step.vm, step.id, step.means), ended);
    }

    /** @param trouble the hypervisor's error; empty if there was none */
    private void done(Step step, String trouble) {
        underWay.remove(step);
        notBeforeNs.put(step, agenda.nowNs + REPEAT_NS);
        if (step.means == StopMeans.DESTROY && !trouble.isEmpty()) {
            jobs.forced.remove(step.vm);
        }
        // Many guests have no guest agent.
        if (step.means != StopMeans.GUEST_AGENT) {
            troubles.put(step.vm, trouble);
        }
    }

    /** Leaves out the orders that were withdrawn. */
    List<StopCalls.Asked> report() {
        return jobs.stopping.values().stream()
                .filter(stop -> runs(stop.order()) && !stop.isWithdrawn())
                .map(stop -> new StopCalls.Asked(
                        stop.order().vm(),
                        stop.order().plan() != null,
                        !isActive(stop),
                        troubles.getOrDefault(stop.order().vm(), "")))
                .toList();
    }

    /** Takes over an earlier process's orders. Call it before the first scan and the first report. */
    void adopt(Stops found) {
        found.guests().forEach(stop -> jobs.stopping.putIfAbsent(stop.order().vm(), stop));
        Optional.ofNullable(found.cell()).ifPresent(cell -> core.cellShutdown.adopt(cell, agenda.nowNs));
        saved = found;
        ShutdownBinding binding = core.cellShutdown.binding();
        ShutdownBinding.Memory blank = binding.memory();
        agenda.issue(
                new HostCommand.LoadBinding(),
                memory -> {
                    memory.ifPresent(binding::recall);
                    keep(binding, blank);
                },
                failure -> keep(binding, blank));
    }

    /** Nothing waits for this write, so that a disk that hangs cannot keep the host on. */
    private void keep(ShutdownBinding binding, ShutdownBinding.Memory written) {
        agenda.await(() -> !binding.memory().equals(written), Agenda.YEARS, () -> {
            ShutdownBinding.Memory now = binding.memory();
            agenda.attempt(new HostCommand.SaveBinding(now), failure -> {
                failure.ifPresent(
                        one -> agenda.warn("after a reboot, this host may take the cell for shut down: " + one.why()));
                keep(binding, now);
            });
        });
    }

    private boolean isActive(PendingStop stop) {
        return agenda.nowNs - stop.deadlineNs() < (stop.order().destroys() ? DESTROY_NS : 0);
    }

    private boolean runs(Stop order) {
        return core.catalog
                .entries()
                .vm(order.vm())
                .filter(entry -> core.tracker.runsHere(entry) && entry.at().equals(order.at()))
                .isPresent();
    }
}
