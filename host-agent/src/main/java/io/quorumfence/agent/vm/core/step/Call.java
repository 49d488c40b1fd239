package io.quorumfence.agent.vm.core.step;

import java.util.function.Consumer;

/** One command that recovery has issued. The adapter gives one of its two ends to the next step. Immutable. */
public final class Call<R> {

    /** Why a command has failed. */
    public record Failure(Kind kind, String why) {
        public enum Kind {
            ERROR,
            /** The host was not ready for a start, which says nothing about the VM. */
            NOT_READY,
            /** Somebody has aborted a migration, which says nothing about its destination. */
            ABORTED
        }

        public static Failure of(String why) {
            return new Failure(Kind.ERROR, why);
        }
    }

    private final HostCommand<R> command;
    private final Consumer<R> done;
    private final Consumer<Failure> failed;

    Call(HostCommand<R> command, Consumer<R> done, Consumer<Failure> failed) {
        this.command = command;
        this.done = done;
        this.failed = failed;
    }

    public HostCommand<R> command() {
        return command;
    }

    public HostInput succeeded(R result) {
        return new HostInput.Ended(() -> Agenda.orElse(() -> done.accept(result), failed));
    }

    public HostInput failed(Failure failure) {
        return new HostInput.Ended(() -> failed.accept(failure));
    }
}
