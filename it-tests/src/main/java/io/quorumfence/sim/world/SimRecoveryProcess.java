package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Steps the production recovery of one agent process, and hands its commands to the simulated host. */
final class SimRecoveryProcess {

    /** How the host ends one command. */
    interface End<R> {
        void with(R result);

        void fails(Call.Failure failure);
    }

    final SimHost host;
    final int number;
    /** For reading only. */
    final RecoveryCore core;

    final HostRecovery steps;
    /** Whether it has begun to scan the hypervisor. */
    boolean hasScanned;

    final SimHypervisor hypervisor;
    final SimFeeds feeds;
    private final Map<Class<?>, Consumer<Call<?>>> adapters = new IdentityHashMap<>();
    private final SimJobs jobs;
    private final Deque<HostInput> inbox = new ArrayDeque<>();
    private boolean isStepping;
    private long wakeNs = Long.MAX_VALUE;

    SimRecoveryProcess(SimHost host, SimRecovery recovery) {
        this.host = host;
        number = host.agent.process();
        jobs = SimJobs.of(recovery, host);
        List<HostId> peers =
                host.config.hosts().stream().filter(id -> !id.equals(host.id)).toList();
        core = new RecoveryCore(host.id, host.bootId, peers);
        steps = new HostRecovery(core, Integer.toString(number));
        run(HostCommand.Reply.class, reply -> reply.delivery().run());
        run(HostCommand.Log.class, log -> host.note(log.text()));
        run(HostCommand.LearnNames.class, names -> {});
        run(HostCommand.ReportBug.class, report -> {
            throw new IllegalStateException(report.bug());
        });
        hypervisor = new SimHypervisor(this, recovery);
        feeds = new SimFeeds(this, recovery);
        new SimMigrations(this, recovery).serve();
        recovery.stops.serve(this);
    }

    @SuppressWarnings("unchecked") // A call has the type of its command's result.
    <R, C extends HostCommand<R>> void serve(Class<C> type, BiConsumer<C, End<R>> adapter) {
        adapters.put(
                type,
                any -> adapter.accept(type.cast(any.command()), new End<>() {
                    @Override
                    public void with(R result) {
                        tell(((Call<R>) any).succeeded(result));
                    }

                    @Override
                    public void fails(Call.Failure failure) {
                        tell(any.failed(failure));
                    }
                }));
    }

    /** For a command that takes no time. */
    <R, C extends HostCommand<R>> void answer(Class<C> type, Function<C, R> adapter) {
        serve(type, (command, end) -> end.with(adapter.apply(command)));
    }

    <C extends HostCommand<HostCommand.Done>> void run(Class<C> type, Consumer<C> action) {
        answer(type, command -> {
            action.accept(command);
            return HostCommand.Done.DONE;
        });
    }

    /** Reaches this process only, and later if it is paused. */
    void tell(HostInput input) {
        if (host.isFrozen()) {
            host.after(0, () -> tell(input));
            return;
        }
        host.agent.run(number, () -> {
            inbox.add(input);
            if (!isStepping) {
                isStepping = true;
                drain();
                isStepping = false;
            }
        });
    }

    /** Sends a request as the agent's API does. */
    <Q extends Record> void call(AgentEndpoint<Q, ?> endpoint, Q request, HostInput.Caller<Record> caller) {
        tell(new HostInput.Called(endpoint.path(), request, caller));
    }

    /** Runs in this process only, and later if it is paused. */
    void after(long delayNs, Runnable action) {
        host.after(delayNs, () -> host.agent.run(number, action));
    }

    private void drain() {
        long steppedNs = 0;
        while (!inbox.isEmpty() && host.agent.isUp() && host.agent.process() == number) {
            steppedNs = host.nowNs();
            steps.step(inbox.remove(), this::view, steppedNs)
                    .forEach(call -> jobs.carryOut(
                            call,
                            Objects.requireNonNull(adapters.get(call.command().getClass())),
                            this::tell));
        }
        long dueNs = steppedNs + steps.idleNs();
        if (dueNs < wakeNs && steps.idleNs() < TimeUnit.DAYS.toNanos(1)) {
            wakeNs = dueNs;
            after(Math.max(1, host.clock.trueAt(dueNs) - host.cell.time.nowNs()), () -> {
                if (wakeNs == dueNs) {
                    wakeNs = Long.MAX_VALUE;
                    tell(new HostInput.Tick());
                }
            });
        }
    }

    Scan.Cell view() {
        CoreView view = CoreView.of(Objects.requireNonNull(host.agent.state()));
        return new Scan.Cell(
                view.known(),
                view.suspects(),
                view.hookEnforces(),
                view.unstartedPermits(),
                view.vms().present(),
                view.isAnyArmed(),
                view.cellSwitch().order().disabled(),
                view.isFencingItself());
    }
}
