package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One call of all fence devices of a host. An off goes level by level until the agents of a whole level believe that it
 * is done; a status asks all levels at once, and is *off* only when a whole level says so and nobody the opposite.
 */
final class HostCall {
    /** When one level is off, the others have so long to contradict. */
    private static final long CONTRADICT_MS = 1_000;

    private static final long LOOK_MS = 20;

    /** How it ended, and a line for people. */
    record Result(PowerAnswer answer, String words, boolean everyDeviceAnswered) {
        Result(PowerAnswer answer, String words) {
            this(answer, words, false);
        }
    }

    private record Asked(int level, PowerDevice device, DeviceCall call, CompletableFuture<DeviceAnswer> answer) {
        boolean is(DeviceAnswer.Kind kind) {
            return answer.isDone() && answer.getNow(DeviceAnswer.notBegun("")).kind() == kind;
        }
    }

    private final PowerSpec spec;
    private final FenceMetadata metadata;
    private final DeviceHistory history;
    private final HostId host;
    private final List<List<PowerDevice>> levels;
    private final Executor threads;
    private final NanoClock clock;
    private final List<DeviceCall> calls = new ArrayList<>();
    private boolean stopped;
    private volatile boolean isRoutine;
    private volatile boolean cancelled;

    HostCall(
            PowerSpec spec,
            FenceMetadata metadata,
            DeviceHistory history,
            HostId host,
            Executor threads,
            NanoClock clock) {
        this.spec = spec;
        this.metadata = metadata;
        this.history = history;
        this.host = host;
        this.levels = spec.levels().getOrDefault(host, List.of());
        this.threads = threads;
        this.clock = clock;
    }

    synchronized void stop() {
        stopped = true;
        calls.forEach(DeviceCall::stop);
    }

    /** Stops a status whose answer nobody will use, so that it does not count against the devices. */
    void cancel() {
        cancelled = true;
        stop();
    }

    boolean isCancelled() {
        return cancelled;
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    private Asked ask(int level, PowerDevice device, PowerAction action, long notAfterNs, long deadlineNs) {
        DeviceCall call =
                new DeviceCall(spec, device, action == PowerAction.OFF ? spec.lockOf(host) : spec.lookOf(host), clock);
        synchronized (this) {
            calls.add(call);
            if (stopped) {
                call.stop();
            }
        }
        return new Asked(
                level,
                device,
                call,
                CompletableFuture.supplyAsync(() -> answer(device, call, action, notAfterNs, deadlineNs), threads));
    }

    /** Every proof rests on a status of off, so none leaves here before the agent's metadata was read. */
    private DeviceAnswer answer(
            PowerDevice device, DeviceCall call, PowerAction action, long notAfterNs, long deadlineNs) {
        boolean believed = action != PowerAction.STATUS || metadata.switchesPower(device.agent());
        if (metadata.isKnownAsFabric(device.agent())) {
            return DeviceAnswer.notBegun("it does not switch power");
        }
        long beganNs = clock.nowNs();
        if (isRoutine && history.logins.holdsBack(device, beganNs)) {
            return DeviceAnswer.notBegun("its last logins failed or got no answer, so the next one waits");
        }
        DeviceAnswer answer = call.run(action, notAfterNs, deadlineNs);
        if (cancelled) {
            return new DeviceAnswer(DeviceAnswer.Kind.OTHER, "cancelled");
        }
        if (isRoutine && answer.isError()) {
            history.logins.failed(device, clock.nowNs());
        }
        switch (action) {
            case STATUS -> history.statusEnded(device, answer, Duration.ofNanos(clock.nowNs() - beganNs));
            case OFF -> history.offEnded(device, answer);
            case ON -> history.onEnded(device, answer);
        }
        return answer.kind() == DeviceAnswer.Kind.TWO && !believed
                ? new DeviceAnswer(DeviceAnswer.Kind.OTHER, "reports off, but is not known to switch power")
                : answer;
    }

    /**
     * Each level has the whole time. A later level cannot begin after {@code notAfterNs}, so it begins at once beside
     * one that is not expected to work. If that was a mistake, the next call knows.
     */
    Result off(long notAfterNs, long deadlineNs) throws InterruptedException {
        Duration limit = Duration.ofNanos(deadlineNs - clock.nowNs());
        List<Asked> all = new ArrayList<>();
        for (int level = 0; level < levels.size() && !isStopped() && !isLevel(all, DeviceAnswer.Kind.ZERO); level++) {
            List<Asked> asked = new ArrayList<>();
            for (PowerDevice device : levels.get(level)) {
                asked.add(ask(level, device, PowerAction.OFF, notAfterNs, deadlineNs));
            }
            all.addAll(asked);
            if (levels.get(level).stream().allMatch(device -> history.isReliable(device, limit))) {
                awaitEnd(asked, all);
            }
        }
        awaitEnd(all, all);
        boolean accepted = isLevel(all, DeviceAnswer.Kind.ZERO);
        stop();
        boolean begun = false;
        for (Asked one : all) {
            begun |= answerOf(one).kind() != DeviceAnswer.Kind.NOT_BEGUN;
        }
        return new Result(outcome(accepted, begun), words(PowerAction.OFF, all));
    }

    /** Returns when these calls have ended, or any level has accepted its off. */
    private void awaitEnd(List<Asked> these, List<Asked> all) throws InterruptedException {
        while (!these.stream().allMatch(one -> one.answer().isDone()) && !isLevel(all, DeviceAnswer.Kind.ZERO)) {
            awaitAny(these);
        }
    }

    /** Only devices that were sent an off. The last level goes first, because its outlets may feed the BMC. */
    Result on(long deadlineNs) throws InterruptedException {
        List<Asked> all = new ArrayList<>();
        boolean begun = false;
        for (int level = levels.size() - 1; level >= 0; level--) {
            long untilNs = clock.nowNs() + (deadlineNs - clock.nowNs()) / (level + 1);
            for (PowerDevice device : levels.get(level)) {
                if (history.wasSentOff(device)) {
                    all.add(ask(level, device, PowerAction.ON, untilNs, untilNs));
                }
            }
            for (Asked one : all) {
                begun |= answerOf(one).kind() != DeviceAnswer.Kind.NOT_BEGUN;
            }
        }
        boolean accepted = begun && all.stream().allMatch(one -> one.is(DeviceAnswer.Kind.ZERO));
        return new Result(outcome(accepted, begun), words(PowerAction.ON, all));
    }

    private static PowerAnswer outcome(boolean accepted, boolean begun) {
        if (accepted) {
            return PowerAnswer.ACCEPTED;
        }
        return begun ? PowerAnswer.UNKNOWN : PowerAnswer.NOT_STARTED;
    }

    /** A status that leaves out the devices which {@link LoginPauses} holds back. */
    Result routineStatus(long deadlineNs) throws InterruptedException {
        isRoutine = true;
        return status(deadlineNs);
    }

    Result status(long deadlineNs) throws InterruptedException {
        List<Asked> all = new ArrayList<>();
        for (int level = 0; level < levels.size(); level++) {
            for (PowerDevice device : levels.get(level)) {
                all.add(ask(level, device, PowerAction.STATUS, Long.MAX_VALUE, deadlineNs));
            }
        }
        long offNs = Long.MAX_VALUE;
        while (!all.stream().allMatch(one -> one.answer().isDone())) {
            awaitAny(all);
            offNs = isLevel(all, DeviceAnswer.Kind.TWO) ? Math.min(offNs, clock.nowNs()) : offNs;
            if (offNs < Long.MAX_VALUE && clock.nowNs() - offNs > TimeUnit.MILLISECONDS.toNanos(CONTRADICT_MS)) {
                stop();
            }
        }
        boolean on = all.stream().anyMatch(one -> one.is(DeviceAnswer.Kind.ZERO));
        PowerAnswer answer =
                on ? PowerAnswer.ON : isLevel(all, DeviceAnswer.Kind.TWO) ? PowerAnswer.OFF : PowerAnswer.UNKNOWN;
        boolean answered =
                all.stream().allMatch(one -> one.is(DeviceAnswer.Kind.ZERO) || one.is(DeviceAnswer.Kind.TWO));
        return new Result(answer, words(PowerAction.STATUS, all), answered);
    }

    /** Whether all devices of one level have given this answer. */
    private boolean isLevel(List<Asked> all, DeviceAnswer.Kind answer) {
        for (int level = 0; level < levels.size(); level++) {
            int number = level;
            List<Asked> ofIt = all.stream().filter(one -> one.level() == number).toList();
            if (!ofIt.isEmpty() && ofIt.stream().allMatch(one -> one.is(answer))) {
                return true;
            }
        }
        return false;
    }

    private static void awaitAny(List<Asked> all) throws InterruptedException {
        try {
            CompletableFuture.allOf(all.stream().map(Asked::answer).toArray(CompletableFuture[]::new))
                    .get(LOOK_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // Looked at one by one.
        }
    }

    private static DeviceAnswer answerOf(Asked one) throws InterruptedException {
        try {
            return one.answer().get();
        } catch (ExecutionException e) {
            return new DeviceAnswer(DeviceAnswer.Kind.OTHER, "failed");
        }
    }

    private String words(PowerAction action, List<Asked> all) {
        StringBuilder text = new StringBuilder(action.name().toLowerCase(Locale.ROOT))
                .append(' ')
                .append(host);
        for (Asked one : all) {
            DeviceAnswer answer = one.answer().isCompletedExceptionally()
                    ? new DeviceAnswer(DeviceAnswer.Kind.OTHER, "failed")
                    : one.answer().getNow(new DeviceAnswer(DeviceAnswer.Kind.OTHER, "unanswered"));
            boolean clear = action == PowerAction.STATUS && answer.kind() != DeviceAnswer.Kind.OTHER;
            String said = clear && answer.kind() == DeviceAnswer.Kind.ZERO
                    ? "on"
                    : clear && answer.kind() == DeviceAnswer.Kind.TWO ? "off" : answer.words();
            text.append("; level ")
                    .append(one.level() + 1)
                    .append(' ')
                    .append(one.device().agent())
                    .append(": ")
                    .append(said);
        }
        return text.toString();
    }
}
