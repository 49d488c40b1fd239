package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes one kind of recovery's commands fail or hang on one host. */
public final class SimJobs {
    private Class<?> broken = Void.class;
    private Optional<String> error = Optional.empty();
    private final List<Runnable> hanging = new ArrayList<>();

    public static SimJobs of(SimRecovery recovery, SimHost host) {
        return recovery.agent(host).jobs;
    }

    /** @param failure empty for a hang */
    public void spoil(Class<?> command, Optional<String> failure) {
        broken = command;
        error = failure;
    }

    /** The commands that hang go on. */
    public void repair() {
        broken = Void.class;
        List<Runnable> waiting = List.copyOf(hanging);
        hanging.clear();
        waiting.forEach(Runnable::run);
    }

    void carryOut(Call<?> call, Consumer<Call<?>> adapter, Consumer<HostInput> process) {
        if (!broken.isInstance(call.command())) {
            adapter.accept(call);
        } else if (error.isPresent()) {
            process.accept(call.failed(Call.Failure.of(error.get())));
        } else {
            hanging.add(() -> adapter.accept(call));
        }
    }
}
