package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand.EndPower;
import io.quorumfence.model.command.LocalCommand.LookAtPower;
import io.quorumfence.model.command.LocalCommand.RunPower;
import io.quorumfence.model.observation.EffectObservation.PowerAnswered;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.EffectObservation.PowerEnded;
import io.quorumfence.model.observation.EffectObservation.PowerLooked;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has fence devices switch a host or report its power, so that the core can prove a suspect dead. Every call returns at
 * once; its end comes as an observation, and only after the last process of it has gone. At the cap nothing is queued:
 * the answer is "not started".
 */
public final class PowerFencer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PowerFencer.class);
    private static final int HOSTS_MAX = 8;
    private static final int SILENT_MAX = 16;
    private static final int DEVICES_MAX = 64;
    private static final int LOOKS_MAX = 4;
    private static final long FREE_AGAIN_MS = 200;
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final long TURN_AGAIN_MS = 1_000;

    private final PowerSpec spec;
    private final DeviceTurns turns;
    private final Periodic checks;
    private final FenceMetadata metadata;
    private final DeviceHistory history;
    private final NanoClock clock;
    private final Consumer<Observation> sink;
    private final ExecutorService hosts = Threads.refusing("power-host", HOSTS_MAX);
    /** Queries about silent hosts overlap, and must not take the threads that an off needs. */
    private final ExecutorService silent = Threads.refusing("power-silent", SILENT_MAX);

    private final ExecutorService devices = Threads.refusing("fence-device", DEVICES_MAX);
    /** In quiet times hosts wait for their turn, and never for a thread that a fence needs. */
    private final ExecutorService quiet = Threads.queueing("power-look", LOOKS_MAX);

    private final Set<HostId> due = ConcurrentHashMap.newKeySet();
    private final ScheduledThreadPoolExecutor timer = Threads.timer("power-timer");
    private final Map<FenceToken, HostCall> running = new HashMap<>();
    private final Set<FenceToken> ended = new HashSet<>();
    private final Map<HostId, Look> looks = new ConcurrentHashMap<>();

    /** The core has asked about a silent host since the last round of checks. */
    private final AtomicBoolean disturbed = new AtomicBoolean();

    /** The newest word of a host's devices in quiet times. */
    public record Look(PowerChecked seen, long atNs) {}

    public PowerFencer(PowerSpec spec, NanoClock clock, Consumer<Observation> sink) {
        this.spec = spec;
        metadata = new FenceMetadata(spec);
        turns = new DeviceTurns(spec);
        history = new DeviceHistory(spec);
        checks = Periodic.every("power-checks", Collections.min(List.of(spec.every(), SOON)), this::lookWhereDue);
        this.clock = clock;
        this.sink = sink;
    }

    /** Looks at every device now and every so often; changes nothing. */
    public void start() {
        checks.runAfter(Duration.ofSeconds(1));
    }

    /**
     * BMCs log each login, so a site may have them asked rarely. A failed check is still repeated within a minute. So
     * are all checks after a host fell silent: if it is off, an entry that wrongly names its device now reports a
     * running host as off.
     */
    List<HostId> lookWhereDue() {
        boolean all = disturbed.getAndSet(false);
        long dueNs = clock.nowNs() - spec.every().minus(SOON).toNanos();
        List<HostId> chosen = spec.levels().keySet().stream()
                .filter(host -> {
                    Look last = looks.get(host);
                    return last == null || all || !last.seen().ok() || last.atNs() <= dueNs;
                })
                .toList();
        chosen.forEach(this::look);
        return chosen;
    }

    private void look(HostId host) {
        if (due.add(host)) {
            quiet.execute(() -> checkInTurn(host));
        }
    }

    private void checkInTurn(HostId host) {
        if (spec.answeredOf(host).toFile().delete()) {
            spec.devicesOf(host).forEach(history.logins::answered);
        }
        PowerCheck check = check(host);
        if (!turns.begin(host, check, clock.nowNs())) {
            later(() -> checkInTurn(host));
            return;
        }
        PowerChecked seen;
        try {
            seen = check.whole();
        } catch (RejectedExecutionException e) {
            LOG.debug("the fence devices of {} were not checked: all threads are busy", host);
            return;
        } finally {
            turns.end(host);
            due.remove(host);
        }
        if (check.isCancelled()) {
            later(() -> look(host)); // The core must not hear of it, because it would doubt the device's next off.
            return;
        }
        looks.put(host, new Look(seen, clock.nowNs()));
        sink.accept(seen);
    }

    private void later(Runnable check) {
        try {
            timer.schedule(() -> quiet.execute(check), TURN_AGAIN_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("a fence device is not checked: the agent is stopping");
        }
    }

    private PowerCheck check(HostId host) {
        return new PowerCheck(spec, metadata, history, clock, devices, host);
    }

    /** By host; those that were not looked at yet are missing. */
    public List<Look> looks() {
        return looks.values().stream()
                .sorted(Comparator.comparing(look -> look.seen().host()))
                .toList();
    }

    /** Asked because a host fell silent: its devices only, at once. */
    public void look(LookAtPower command) {
        disturbed.set(true);
        try {
            silent.execute(() -> {
                long untilNs = clock.nowNs() + spec.timeout().toNanos();
                turns.reserve(command.host(), untilNs);
                PowerChecked seen = check(command.host()).status(false);
                if (seen.answer() == PowerAnswer.ON) {
                    turns.release(command.host(), untilNs); // No second status follows.
                }
                sink.accept(new PowerLooked(command.host(), command.look(), seen.answer(), seen.detail()));
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the fence devices of {} were not called: all threads are busy", command.host());
        }
    }

    public void run(RunPower command) {
        HostCall call = new HostCall(spec, metadata, history, command.suspect(), devices, clock);
        if (!admit(command, call)) {
            finish(
                    command,
                    new HostCall.Result(PowerAnswer.NOT_STARTED, "its fence claim is closed, or a call is under way"));
            return;
        }
        try {
            hosts.execute(() -> carryOut(command, call));
        } catch (RejectedExecutionException e) {
            leave(command.token());
            finish(command, new HostCall.Result(PowerAnswer.NOT_STARTED, "all threads for power are busy"));
        }
    }

    private synchronized boolean admit(RunPower command, HostCall call) {
        boolean barred = command.action() == PowerAction.OFF && ended.contains(command.token());
        return !barred && running.putIfAbsent(command.token(), call) == null;
    }

    private synchronized void leave(FenceToken token) {
        running.remove(token);
    }

    private void carryOut(RunPower command, HostCall call) {
        turns.reserve(command.suspect(), command.deadlineNs());
        HostCall.Result result;
        try {
            result = switch (command.action()) {
                case OFF -> call.off(command.notAfterNs(), command.deadlineNs());
                case STATUS -> call.status(command.deadlineNs());
                case ON -> call.on(command.deadlineNs());
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            call.stop();
            return; // the process is going away; the next one waits for the lock
        } catch (RuntimeException e) {
            LOG.error("power", e);
            call.stop();
            // Something may have been begun: the lock says when nothing of it is left.
            awaitFree(command.suspect(), () -> {
                leave(command.token());
                finish(command, new HostCall.Result(PowerAnswer.UNKNOWN, "internal error; see the agent's log"));
            });
            return;
        }
        leave(command.token());
        finish(command, result);
    }

    private void finish(RunPower command, HostCall.Result result) {
        LOG.info(
                "[power suspect={} token={} attempt={}] {}: {}",
                command.suspect(),
                command.token(),
                command.attempt(),
                result.answer(),
                result.words());
        sink.accept(new PowerAnswered(
                command.work(), command.attempt(), command.action(), result.answer(), result.words()));
    }

    /** Kills what this process began for the claim, then waits for the lock, which an earlier process's call holds. */
    public void end(EndPower command) {
        HostCall call;
        synchronized (this) {
            if (command.forGood()) {
                ended.add(command.token());
            }
            call = running.get(command.token());
        }
        if (call != null) {
            call.stop();
        }
        awaitOver(command, call);
    }

    /** A call of this process is over when it says so: one whose helper was killed may go on without the lock. */
    private void awaitOver(EndPower command, @Nullable HostCall call) {
        awaitFree(command.suspect(), () -> {
            if (call != null && isUnderWay(command.token(), call)) {
                timer.schedule(() -> awaitOver(command, call), FREE_AGAIN_MS, TimeUnit.MILLISECONDS);
            } else {
                sink.accept(new PowerEnded(command.token(), command.forGood()));
            }
        });
    }

    private synchronized boolean isUnderWay(FenceToken token, HostCall call) {
        return running.get(token) == call;
    }

    private void awaitFree(HostId host, Runnable then) {
        Threads.start("power-end", () -> {
            if (isFree(host)) {
                then.run();
            } else {
                timer.schedule(() -> awaitFree(host, then), FREE_AGAIN_MS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Blocks until no process of this host asks that host's devices; false when that could not be told. */
    private boolean isFree(HostId host) {
        ProcessBuilder builder = new ProcessBuilder(
                        spec.program().toString(), "--lock", spec.lockOf(host).toString(), "--free")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String said = new String(process.getInputStream().readNBytes(20), StandardCharsets.US_ASCII);
            return process.waitFor() == 0 && said.equals("free\n");
        } catch (IOException e) {
            LOG.error("cannot tell whether a power command is under way: {}", e.getMessage());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        checks.close();
        timer.shutdownNow();
        synchronized (this) {
            running.values().forEach(HostCall::stop);
        }
        quiet.shutdownNow();
        silent.shutdownNow();
        hosts.shutdownNow();
        devices.shutdown();
    }

    /** For one look by hand. If it succeeds, the agent's next check of these devices does not wait. */
    public static PowerChecked lookOnce(PowerSpec spec, HostId host, NanoClock clock) {
        ExecutorService threads = Threads.refusing("fence-device", DEVICES_MAX);
        try {
            PowerChecked seen = new PowerCheck(
                            spec, new FenceMetadata(spec), new DeviceHistory(spec), clock, threads, host)
                    .whole();
            if (seen.ok()) {
                tellAgent(spec.answeredOf(host));
            }
            return seen;
        } finally {
            threads.shutdown();
        }
    }

    private static void tellAgent(Path answered) {
        try {
            Files.writeString(answered, "");
        } catch (IOException e) {
            LOG.warn("the agent does not learn of this check: cannot write {}", Causes.ofFile(answered, e));
        }
    }
}
