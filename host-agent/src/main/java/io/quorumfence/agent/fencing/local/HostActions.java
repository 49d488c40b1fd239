package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.LocalCommand.ActOnHost;
import io.quorumfence.model.observation.EffectObservation.HostActed;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the self-fencing actions that concern the host itself: a reset, an orderly reboot, or a restart of the
 * agent. {@link #act} returns at once and is answered by HostActed. No proof rests on them: the watchdog does not wait,
 * and a program that still runs at its deadline is killed.
 */
public final class HostActions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostActions.class);
    private static final long LEAST_MS = 1_000;
    /** A restart ends this process, and is not there any more to be waited for. */
    private static final long RESTART_MS = 30_000;

    /**
     * How each action is carried out.
     *
     * @param sysrq the file that resets the kernel when a b is written to it; empty: it is left to the watchdog
     * @param reboot command of a reboot; empty for none
     */
    public record Spec(Optional<Path> sysrq, List<String> reboot, List<String> graceful, List<String> restart) {
        public Spec {
            reboot = List.copyOf(reboot);
            graceful = List.copyOf(graceful);
            restart = List.copyOf(restart);
        }
    }

    private final Spec spec;
    private final java.util.function.LongSupplier clockNs;
    private final Consumer<Observation> sink;
    private final ExecutorService worker = Threads.serial("host-action", 1);

    public HostActions(Spec spec, java.util.function.LongSupplier clockNs, Consumer<Observation> sink) {
        this.spec = spec;
        this.clockNs = clockNs;
        this.sink = sink;
    }

    public void act(ActOnHost command) {
        try {
            worker.execute(() -> sink.accept(done(command)));
        } catch (RejectedExecutionException e) {
            LOG.info("self-fence: an action is already running, and another is queued");
        }
    }

    private HostActed done(ActOnHost command) {
        SelfFenceAction action = command.action();
        LOG.warn("self-fence: {} begins", action.word());
        try {
            return new HostActed(action, true, carryOut(command));
        } catch (IOException e) {
            LOG.error("self-fence: {} did not begin: {}", action.word(), e.getMessage());
            return new HostActed(action, false, String.valueOf(e.getMessage()));
        }
    }

    private String carryOut(ActOnHost command) throws IOException {
        return switch (command.action()) {
            case REBOOT -> reboot(command);
            case GRACEFUL_REBOOT -> run(spec.graceful, leftMs(command));
            case RESTART_AGENT -> restart(command);
            default -> throw new IOException("this action runs nothing on the host");
        };
    }

    /** Its cooldown has begun already: one that comes late would shorten it. */
    private String restart(ActOnHost command) throws IOException {
        if (clockNs.getAsLong() > command.deadlineNs()) {
            throw new IOException("its deadline passed before it could begin");
        }
        return run(spec.restart, RESTART_MS);
    }

    private long leftMs(ActOnHost command) {
        return Math.max(LEAST_MS, TimeUnit.NANOSECONDS.toMillis(command.deadlineNs() - clockNs.getAsLong()));
    }

    /** Resets the host at once, with all its VMs, by sysrq or a command. With neither, the watchdog does it. */
    private String reboot(ActOnHost command) throws IOException {
        if (spec.sysrq.isPresent()) {
            Files.write(spec.sysrq.get(), "b".getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE);
            return "wrote b to " + spec.sysrq.get();
        }
        return spec.reboot.isEmpty() ? "left to the watchdog" : run(spec.reboot, leftMs(command));
    }

    private String run(List<String> argv, long leftMs) throws IOException {
        Program.isolated(argv).execute("", Duration.ofMillis(leftMs));
        return argv.get(0) + " done";
    }

    @Override
    public void close() {
        worker.shutdown();
    }
}
