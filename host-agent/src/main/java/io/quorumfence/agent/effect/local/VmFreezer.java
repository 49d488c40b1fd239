package io.quorumfence.agent.effect.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.FreezeFinished;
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

/** Carries out the core's freezes and resumes in their order. Every method returns at once; any thread. */
public final class VmFreezer implements AutoCloseable {
    private final FreezeProgram program;
    private final Consumer<Observation> inbox;
    private final ExecutorService commands = Threads.queueing("vm-freezer", 1);
    /** Of its own, so that no freeze waits for a check. */
    private final ExecutorService checks = Threads.queueing("freeze-check", 1);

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

    /** Reports the obstacle now and whenever it has changed. */
    public void watch(Supplier<Optional<String>> obstacle, Duration period) {
        AtomicReference<String> told = new AtomicReference<>();
        checks.execute(() -> Threads.repeat(period, () -> {
            String found = obstacle.get().orElse("");
            if (!found.equals(told.getAndSet(found))) {
                inbox.accept(new FreezeChecked(found));
            }
        }));
    }

    public void freeze(LocalCommand.FreezeVms command) {
        commands.execute(() -> {
            Optional<String> failure = program.freeze(command.spared());
            inbox.accept(new FreezeFinished(failure.isEmpty(), failure.orElse("")));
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
        checks.shutdownNow();
    }
}
