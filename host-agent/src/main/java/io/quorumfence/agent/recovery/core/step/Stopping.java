package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.CellShutdown;
import io.quorumfence.agent.recovery.core.GuestStops;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.ShutdownBinding;
import io.quorumfence.agent.recovery.core.step.HostCommand.Stops;
import io.quorumfence.agent.recovery.host.Hypervisor.StopMeans;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Stops guests and powers the host off. It saves each order before it acts on it. */
final class Stopping {

    private static final long LOOK_NS = 500 * Agenda.MILLI;
    /** Of each means. A call to a guest agent can keep one of libvirt's twenty workers for a minute. */
    private static final int AT_ONCE = 4;

    private final Agenda agenda;
    private final RecoveryCore core;
    private final List<GuestStops.Step> underWay = new ArrayList<>();
    private Stops saved = Stops.NONE;

    Stopping(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
    }

    /** Takes over an earlier process's orders. Call it before the first scan and the first report. */
    void adopt(Stops found) {
        core.stops().adopt(found.guests());
        Optional.ofNullable(found.cell()).ifPresent(cell -> core.cellShutdown().adopt(cell, agenda.nowNs));
        saved = found;
        ShutdownBinding binding = core.cellShutdown().binding();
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

    void look() {
        RecoveryCore.DueStops due = core.dueStops(agenda.cell(), agenda.nowNs);
        Stops now = new Stops(core.stops().pending(), core.cellShutdown().taken());
        if (now.equals(saved)) {
            carryOut(due);
            return;
        }
        log(now);
        saved = now;
        agenda.attempt(now, failure -> {
            failure.ifPresent(one ->
                    agenda.warn("if this agent restarts, the guests that it is stopping will stay off: " + one.why()));
            carryOut(due);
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

    private void carryOut(RecoveryCore.DueStops due) {
        agenda.after(LOOK_NS, this::look);
        for (GuestStops.Step step : due.steps()) {
            agenda.await(() -> turnsTaken(step.means()) < AT_ONCE, Agenda.YEARS, () -> {
                underWay.add(step);
                agenda.issue(new HostCommand.Connect(), to -> stop(step, to), failure -> done(step, failure.why()));
            });
        }
        if (due.powersOff()) {
            agenda.issue(
                    new HostCommand.PowerOff(),
                    done -> {},
                    failure -> agenda.warn(
                            "cannot power this host off: " + failure.why() + "; it gives up if that lasts a minute"));
        }
    }

    private long turnsTaken(StopMeans means) {
        return underWay.stream()
                .filter(step -> step.means() == means && core.stops().takesTurn(step))
                .count();
    }

    /** The order may have been withdrawn while the step waited for its turn and its connection. */
    private void stop(GuestStops.Step step, long connection) {
        Consumer<Optional<Call.Failure>> ended = failure -> {
            agenda.issue(new HostCommand.Disconnect(connection));
            done(step, failure.map(Call.Failure::why).orElse(""));
        };
        if (!core.stops().isDue(step, agenda.nowNs)) {
            ended.accept(Optional.empty());
            return;
        }
        if (step.means() == StopMeans.DESTROY) {
            agenda.warn("stopping VM " + step.vm() + " by force");
        }
        agenda.attempt(new HostCommand.StopGuest(connection, step), ended);
    }

    private void done(GuestStops.Step step, String trouble) {
        underWay.remove(step);
        core.stops().done(step, trouble, agenda.nowNs);
    }
}
