package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.MigrationStep;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the core the statistics of one migration each second, and carries out its steps. One thread uses it. Calls to
 * libvirt run on other threads, at most one of each kind, so that none can hold up a deadline.
 */
final class MigrationWatch {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationWatch.class);
    private static final long LOOK_MS = 1_000;

    private final Host host;
    private final MigrationAccess access;
    private final MigrationNotes notes;
    private final Migrate order;
    private final VmId vm;
    private final String name;
    private final Map<String, Future<?>> calls = new HashMap<>();
    private @Nullable Future<MigrationJob> asked;

    private interface Call {
        void run() throws IOException;
    }

    MigrationWatch(Host host, MigrationAccess access, MigrationNotes notes, Migrate order, String name) {
        this.host = host;
        this.access = access;
        this.notes = notes;
        this.order = order;
        this.name = name;
        vm = order.vm();
    }

    /** Blocks until the call that migrates has returned, or the core has seen an adopted migration end. */
    void follow(Future<?> migration) throws InterruptedException {
        notes.begin(order, access.uri());
        while (!endsWithin(migration, LOOK_MS)) {
            notes.renew(order);
            MigrationJob job = look();
            Optional<MigrationStep> step =
                    host.replica().call(core -> core.mover().supervise(vm, job, System.nanoTime()));
            if (step.orElse(null) instanceof MigrationStep.Ended) {
                return;
            }
            step.ifPresent(this::carryOut);
        }
    }

    /** The same for a migration that an earlier agent process began. */
    void followAdopted() throws InterruptedException {
        follow(new CompletableFuture<>());
    }

    /** qemu answers nothing during the switch-over, so libvirt's own state comes first. */
    private MigrationJob look() throws InterruptedException {
        Future<MigrationJob> answer = asked == null ? start(() -> access.job(vm)) : asked;
        boolean isAnswered = endsWithin(answer, LOOK_MS);
        asked = isAnswered ? null : answer;
        if (access.isSwitchingOver(vm)) {
            return MigrationJob.of(MigrationJob.State.SWITCHING);
        }
        try {
            return isAnswered ? answer.get() : MigrationJob.of(MigrationJob.State.UNKNOWN);
        } catch (ExecutionException e) {
            LOG.debug("cannot read the progress of the migration of VM {}: {}", name, e.getMessage());
            return MigrationJob.of(MigrationJob.State.UNKNOWN);
        }
    }

    private void carryOut(MigrationStep step) {
        if (step instanceof MigrationStep.AllowPause allow) {
            LOG.info("the migration of VM {} may now pause its guest for {} ms", name, allow.pauseMs());
            call("raise the allowed pause of", () -> access.allowPause(vm, allow.pauseMs()));
        } else if (step instanceof MigrationStep.Abort abort) {
            LOG.warn("aborting the migration of VM {} to {}: {}", name, order.destination(), abort.why());
            call("abort", () -> access.abort(vm));
            if (abort.disconnect()) {
                call("close the connections of", () -> access.disconnect(vm));
            }
        }
    }

    private void call(String what, Call call) {
        Future<?> earlier = calls.get(what);
        if (earlier == null || earlier.isDone()) {
            calls.put(what, start(() -> {
                try {
                    call.run();
                } catch (IOException e) {
                    LOG.warn("cannot {} the migration of VM {}: {}", what, name, e.getMessage());
                }
                return what;
            }));
        }
    }

    private <T> Future<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        host.threads().execute(task);
        return task;
    }

    private static boolean endsWithin(Future<?> work, long limitMs) throws InterruptedException {
        try {
            work.get(limitMs, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return work.isDone();
        }
    }
}
