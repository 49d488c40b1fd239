package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.StopVms;
import io.quorumfence.model.observation.EffectObservation.VmsStopped;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has qf-fence-helper kill all protected VMs of this host when it fences itself, and verify it. {@link #stop} returns
 * at once and is answered by VmsStopped no later than its deadline. A run that takes longer goes on, because the VMs
 * must still die, and its result comes as a second VmsStopped. Anything but a verified end is "not verified".
 */
public final class VmStopper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VmStopper.class);
    private static final VmsStopped NOT_VERIFIED = new VmsStopped(false, List.of());

    private final HelperRun helper;
    private final NanoClock clock;
    private final Consumer<Observation> sink;
    private final ScheduledThreadPoolExecutor deadlines = Threads.timer("vm-stop-deadline");
    /** One run, and one that waits: whoever asks in between is served by that one. */
    private final ExecutorService worker = Threads.serial("vm-stop", 1);

    /** @param incarnation the incarnation that the run directory names: qf-fence-helper acts for no other */
    public VmStopper(
            VmStopperSpec spec,
            Supplier<Optional<Incarnation>> incarnation,
            NanoClock clock,
            Consumer<Observation> sink) {
        helper = new HelperRun(spec, incarnation);
        this.clock = clock;
        this.sink = sink;
    }

    /** Kills every VM of this host that the command does not spare. */
    public void stop(StopVms command) {
        AtomicBoolean answered = new AtomicBoolean();
        long leftNs = Math.max(0, command.deadlineNs() - clock.nowNs());
        Future<?> deadline = deadlines.schedule(() -> tellOverdue(answered), leftNs, TimeUnit.NANOSECONDS);
        try {
            worker.execute(() -> {
                VmsStopped result = run(command.spared());
                deadline.cancel(false);
                boolean late = !answered.compareAndSet(false, true);
                LOG.info(
                        "self-fence: VMs verified stopped {}, still running {}, late {}",
                        result.verifiedGone(),
                        result.survivors(),
                        late);
                sink.accept(result);
            });
        } catch (RejectedExecutionException e) {
            LOG.info("self-fence: the fence helper is already running, and another run is queued");
        }
    }

    @Override
    public void close() {
        deadlines.shutdownNow();
        worker.shutdown();
    }

    private void tellOverdue(AtomicBoolean answered) {
        if (answered.compareAndSet(false, true)) {
            LOG.error("self-fence: the VMs were not verified stopped by the deadline; the fence helper continues");
            sink.accept(NOT_VERIFIED);
        }
    }

    private VmsStopped run(Set<VmId> spared) {
        try {
            HelperAnswer answer = helper.ask("all" + HelperLine.spares(spared));
            boolean gone = answer.verdict() == HelperAnswer.Verdict.CONFIRMED_DEAD;
            if (!gone) {
                LOG.error("self-fence: {} ({})", answer.verdict(), answer.reason());
            }
            return new VmsStopped(gone, answer.survivors(), spared, answer.ended());
        } catch (IOException e) {
            LOG.error("self-fence: {}", e.getMessage());
            return NOT_VERIFIED;
        }
    }
}
