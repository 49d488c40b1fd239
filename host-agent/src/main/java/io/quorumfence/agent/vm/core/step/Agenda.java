package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.Call.Failure;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.RecoveryCalls.OverdueJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the parts of a step share: its time, its commands, and the work that waits for a time or a condition. */
final class Agenda {

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final long YEARS = Long.MAX_VALUE / 4;

    private record Wait(BooleanSupplier condition, long untilNs, Runnable then) {}

    private record Job(RecurringJob state, @Nullable HostId peer, AlertCode related) {}

    private final List<Wait> waits = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();
    private List<Call<?>> calls = new ArrayList<>();
    private Supplier<Scan.Cell> source = () -> new Scan.Cell(Optional.empty(), Set.of(), false);
    private Scan.@Nullable Cell cell;
    long nowNs;

    /** Does the work, and then all that has become due. Returns the commands. */
    List<Call<?>> step(Runnable work, Supplier<Scan.Cell> fencing, long atNs) {
        source = fencing;
        cell = null;
        nowNs = atNs;
        guarded(work);
        for (int i = 0; i < waits.size(); i++) {
            Wait wait = waits.get(i);
            if (isDue(wait)) {
                waits.remove(i);
                guarded(wait.then);
                i = -1; // It may have fulfilled an earlier condition.
            }
        }
        List<Call<?>> issued = calls;
        calls = new ArrayList<>();
        return issued;
    }

    private boolean isDue(Wait wait) {
        try {
            return nowNs - wait.untilNs >= 0 || wait.condition.getAsBoolean();
        } catch (RuntimeException | LinkageError | StackOverflowError bug) {
            issue(new HostCommand.ReportBug(bug));
            return false;
        }
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | LinkageError | StackOverflowError bug) {
            issue(new HostCommand.ReportBug(bug));
        }
    }

    long idleNs() {
        long idleNs = YEARS;
        for (Wait wait : waits) {
            idleNs = Math.min(idleNs, wait.untilNs - nowNs);
        }
        return idleNs;
    }

    /** What the fencing core knew during this step. */
    Scan.Cell cell() {
        cell = cell == null ? source.get() : cell;
        return cell;
    }

    /** Reports the job to the coordinators whenever it is overdue. The other arguments are those of that report. */
    RecurringJob watch(RecurringJob job, @Nullable HostId peer, AlertCode related) {
        jobs.add(new Job(job, peer, related));
        return job;
    }

    List<OverdueJob> overdue() {
        return jobs.stream()
                .flatMap(job -> job.state.overdue(nowNs).stream()
                        .map(text -> new OverdueJob(text, job.peer, job.related.code())))
                .toList();
    }

    <R> void issue(HostCommand<R> command, Consumer<R> done, Consumer<Failure> failed) {
        calls.add(new Call<>(command, done, failed));
    }

    /** For a command on whose end nothing depends. */
    void issue(HostCommand<?> command) {
        calls.add(new Call<>(command, any -> {}, failure -> {}));
    }

    /** The same work follows both ends; the failure is empty after a success. */
    <R> void attempt(HostCommand<R> command, Consumer<Optional<Failure>> ended) {
        issue(command, any -> after(0, () -> ended.accept(Optional.empty())), why -> ended.accept(Optional.of(why)));
    }

    /** Issues the command again after each end and a pause. What a failed one would have told stays unknown. */
    <R> void repeat(RecurringJob job, long pauseNs, Supplier<HostCommand<R>> command, Consumer<R> done) {
        Runnable again = () -> after(pauseNs, () -> repeat(job, pauseNs, command, done));
        job.due(nowNs);
        issue(command.get(), done.andThen(any -> job.succeeded(nowNs)).andThen(any -> again.run()), failure -> {
            job.failed(failure.why(), nowNs);
            again.run();
        });
    }

    /** The same for a job that is overdue when libvirt does not answer. */
    <R> void repeat(String job, long pauseNs, Supplier<HostCommand<R>> command, Consumer<R> done) {
        repeat(watch(new RecurringJob(job), null, AlertCode.VM_LIST_INCOMPLETE), pauseNs, command, done);
    }

    void every(long periodNs, Runnable work) {
        after(periodNs, () -> every(periodNs, work));
        work.run();
    }

    void after(long delayNs, Runnable then) {
        await(() -> false, delayNs, then);
    }

    /** Goes on at the end of the first step in which the condition holds, or at the limit. */
    void await(BooleanSupplier condition, long limitNs, Runnable then) {
        waits.add(new Wait(condition, nowNs + limitNs, then));
    }

    <R> void reply(HostInput.Caller<R> caller, R answer) {
        issue(new HostCommand.Reply(() -> caller.answer(answer)));
    }

    /** As {@link #await}, for work that answers the caller. */
    void serve(HostInput.Caller<?> caller, BooleanSupplier condition, long limitNs, Runnable work) {
        await(condition, limitNs, () -> orElse(work, failing(caller)));
    }

    /** Work that throws goes on as after a failure, so that no bug ends a loop or leaves a caller waiting. */
    static void orElse(Runnable work, Consumer<Failure> failed) {
        try {
            work.run();
        } catch (RuntimeException | LinkageError | StackOverflowError bug) {
            failed.accept(Failure.of(RecurringJob.describe(bug)));
            throw bug;
        }
    }

    Consumer<Failure> failing(HostInput.Caller<?> caller) {
        return failure -> issue(new HostCommand.Reply(() -> caller.fail(failure.why())));
    }

    void info(String text) {
        issue(new HostCommand.Log(false, text));
    }

    void warn(String text) {
        issue(new HostCommand.Log(true, text));
    }

    /** Why recovery may do nothing by itself. A coordinator may not know yet that the cell is disabled. */
    Optional<String> whyDisabled() {
        return cell().disabled() ? Optional.of("Quorumfence was disabled") : Optional.empty();
    }
}
