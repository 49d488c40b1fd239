package io.quorumfence.agent.vm.runner;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.BeatMarks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The one thread that steps {@link HostRecovery} and hands its commands to adapters. Any thread may give input. */
public final class RecoveryRunner implements Runnable {

    /** For a command that does not block. */
    public static final Executor AT_ONCE = Runnable::run;

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryRunner.class);

    private static final Call.Failure NO_ADAPTER = Call.Failure.of("recovery has not started completely");

    /** Carries out one kind of command. */
    public interface Adapter<C, R> {
        R carryOut(C command) throws Exception;
    }

    /** The same for a command without a result. */
    public interface Action<C> {
        void carryOut(C command) throws Exception;
    }

    private final HostRecovery recovery;
    private final Supplier<Scan.Cell> cell;
    /** Each entry has a caller or a command that waits for it, and those are bounded. */
    private final BlockingQueue<HostInput> inbox = new LinkedBlockingQueue<>();

    private final Map<Class<?>, Consumer<Call<?>>> adapters = new ConcurrentHashMap<>();
    private final Map<HostId, BeatMarks> heard = new ConcurrentHashMap<>();
    private final Map<Class<?>, Long> quietUntilNs = new ConcurrentHashMap<>();
    private final AtomicBoolean haveVmsChanged = new AtomicBoolean();
    private volatile HostRecovery.Published published;
    private volatile boolean isMovingVms;

    /** @param cell must not block */
    public RecoveryRunner(HostRecovery recovery, Supplier<Scan.Cell> cell) {
        this.recovery = recovery;
        this.cell = cell;
        published = recovery.published();
        run(HostCommand.Reply.class, AT_ONCE, reply -> reply.delivery().run());
        run(HostCommand.ReportBug.class, AT_ONCE, it -> LOG.error("A step of recovery has failed.", it.bug()));
        run(
                HostCommand.Log.class,
                AT_ONCE,
                log -> LOG.atLevel(log.isWarning() ? Level.WARN : Level.INFO).log("{}", log.text()));
    }

    /** Has the commands of this type carried out on these threads. */
    public <R, C extends HostCommand<R>> void serve(Class<C> type, Executor threads, Adapter<C, R> adapter) {
        serve(type, command -> {
            CompletableFuture<R> result = new CompletableFuture<>();
            threads.execute(() -> {
                try {
                    result.complete(adapter.carryOut(command));
                } catch (Exception | LinkageError | StackOverflowError e) {
                    log(type, e);
                    result.completeExceptionally(e);
                }
            });
            return result;
        });
    }

    public <C extends HostCommand<HostCommand.Done>> void run(Class<C> type, Executor threads, Action<C> action) {
        serve(type, threads, command -> {
            action.carryOut(command);
            return HostCommand.Done.DONE;
        });
    }

    /** For an adapter that does not block. */
    @SuppressWarnings("unchecked") // A call has the type of its command's result.
    <R, C extends HostCommand<R>> void serve(Class<C> type, Function<C, CompletionStage<R>> adapter) {
        adapters.put(type, any -> {
            Call<R> call = (Call<R>) any;
            var unused = CompletableFuture.completedFuture(type.cast(call.command()))
                    .thenCompose(adapter)
                    .whenComplete((result, thrown) ->
                            tell(thrown == null ? call.succeeded(result) : call.failed(failure(thrown))));
        });
    }

    /** Not every caller reports a failure. Most commands recur, so each kind gets one line a minute. */
    private void log(Class<?> command, Throwable cause) {
        long nowNs = System.nanoTime();
        if (!(cause instanceof Hypervisor.Aborted) && nowNs - quietUntilNs.getOrDefault(command, nowNs) >= 0) {
            quietUntilNs.put(command, nowNs + TimeUnit.MINUTES.toNanos(1));
            LOG.atWarn()
                    .setCause(cause instanceof IOException ? null : cause)
                    .log("Recovery's command {} has failed: {}", command.getSimpleName(), Causes.of(cause));
        }
    }

    private static Call.Failure failure(Throwable thrown) {
        Throwable cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
        return new Call.Failure(
                cause instanceof Hypervisor.NotReady
                        ? Call.Failure.Kind.NOT_READY
                        : cause instanceof Hypervisor.Aborted ? Call.Failure.Kind.ABORTED : Call.Failure.Kind.ERROR,
                Causes.of(cause));
    }

    public void tell(HostInput input) {
        inbox.add(input);
    }

    /** Dependent stages must be asynchronous. A failure is an {@link IOException}. */
    public <R> CompletableFuture<R> ask(Function<HostInput.Caller<R>, HostInput> question) {
        CompletableFuture<R> result = new CompletableFuture<>();
        tell(question.apply(new HostInput.Caller<>() {
            @Override
            public void answer(R answer) {
                result.complete(answer);
            }

            @Override
            public void fail(String why) {
                result.completeExceptionally(new IOException(why));
            }
        }));
        return result;
    }

    /** A burst of events makes one input. */
    public void vmsChanged() {
        if (!haveVmsChanged.getAndSet(true)) {
            tell(new HostInput.VmsChanged());
        }
    }

    /** Beats are too frequent to wake the thread. The catalog changes that they name precede the next input. */
    public void heard(HostId host, BeatMarks marks) {
        // This host's own last beat is read only once, and a storage that lags has an older one.
        heard.merge(host, marks, (old, now) -> newestStamp(now) < newestStamp(old) ? old : now);
    }

    private static long newestStamp(BeatMarks marks) {
        return marks.newest().stream().mapToLong(BeatMarks.Mark::stamp).reduce(marks.settled(), Math::max);
    }

    public boolean isMovingVms() {
        return isMovingVms;
    }

    public HostRecovery.Published published() {
        return published;
    }

    /** Steps until the thread is interrupted. */
    @Override
    public void run() {
        try {
            while (true) {
                HostInput input = inbox.poll(recovery.idleNs(), TimeUnit.NANOSECONDS);
                if (input instanceof HostInput.VmsChanged) {
                    haveVmsChanged.set(false);
                }
                heard.forEach((host, marks) -> {
                    heard.remove(host, marks);
                    step(new HostInput.Heard(host, marks));
                });
                step(input == null ? new HostInput.Tick() : input);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void step(HostInput input) {
        List<Call<?>> calls = recovery.step(input, cell, System.nanoTime());
        published = recovery.published();
        isMovingVms = recovery.isMovingVms();
        for (Call<?> call : calls) {
            adapters.getOrDefault(call.command().getClass(), any -> tell(any.failed(NO_ADAPTER)))
                    .accept(call);
        }
    }
}
