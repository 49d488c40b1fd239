package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.FreezeFinished;
import io.quorumfence.model.observation.EffectObservation.FreezeRefused;
import io.quorumfence.model.observation.EffectObservation.ResumeFinished;
import io.quorumfence.model.observation.LocalObservation.FreezeChecked;
import io.quorumfence.model.observation.LocalObservation.FreezeFound;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Pauses this host's VMs behind a packet filter and resumes them, in the core's order. Never blocks; any thread. */
public final class VmFreezer implements AutoCloseable {
    private final FreezeProgram program;
    private final Consumer<Observation> inbox;
    private final ExecutorService commands = Threads.queueing("vm-freezer", 1);

    public VmFreezer(FreezeProgram program, Consumer<Observation> inbox) {
        this.program = program;
        this.inbox = inbox;
    }

    /** Must precede every other observation, whatever action is configured now. */
    public void reportEarlierFreeze() {
        if (program.hasMarker()) {
            inbox.accept(new FreezeFound());
        }
    }

    /** Reports the obstacle now and whenever it has changed. No freeze waits for that check. */
    public Periodic watch(Supplier<Optional<String>> obstacle, Duration period) {
        AtomicReference<String> told = new AtomicReference<>();
        Periodic checks = Periodic.every("freeze-check", period, () -> {
            String found = obstacle.get().orElse("");
            if (!found.equals(told.getAndSet(found))) {
                inbox.accept(new FreezeChecked(found));
            }
        });
        checks.runNow();
        return checks;
    }

    public void freeze(LocalCommand.FreezeVms command) {
        commands.execute(() -> {
            Optional<String> failure = program.freeze(command.spared());
            inbox.accept(
                    failure.isPresent() && !program.hasMarker()
                            ? new FreezeRefused(failure.get())
                            : new FreezeFinished(failure.isEmpty(), failure.orElse("")));
        });
    }

    public void resume() {
        commands.execute(() -> {
            Optional<String> failure = program.resume();
            inbox.accept(new ResumeFinished(failure.isEmpty(), failure.orElse("")));
        });
    }

    @Override
    public void close() {
        commands.shutdown();
    }
}
