package io.quorumfence.bench.peers;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.watch.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plays the faults of one run against one setup. Each power loss gets a new lab. The other faults share one for as long
 * as it keeps all its hosts and VMs and becomes ready again; corosync can stay stuck after packet loss.
 */
public final class TrialLab implements AutoCloseable {
    private static final Duration READY = Duration.ofSeconds(120);
    private static final Duration READY_AGAIN = Duration.ofSeconds(30);
    /** sanlock needs up to 160 s on its defaults. */
    private static final Duration RECOVERY = Duration.ofSeconds(240);
    /** A fence that a fault began can still come after the fault has ended. */
    private static final int AFTERMATH_SECONDS = 12;

    private final Checkout checkout;
    private final Setup setup;
    private final int run;
    private final Path logs;
    private final Consumer<String> progress;
    private @Nullable LiveCell cell;

    /** @param logs gets the hosts' logs, in a folder for each lab */
    public TrialLab(Checkout checkout, Setup setup, int run, Path logs, Consumer<String> progress) {
        this.checkout = checkout;
        this.setup = setup;
        this.run = run;
        this.logs = logs;
        this.progress = progress;
    }

    public Trial play(Fault fault) {
        LiveCell live = readyLab(fault);
        Fault.sleep(2);
        live.timeline().note("step", "", fault.title(), "victim " + Trial.victimOf(run));
        long faultNs = fault.play(live.lab(), Trial.victimOf(run));
        Fault.sleep(fault.isPowerLoss() ? 1 : AFTERMATH_SECONDS);
        long sinceNs = System.nanoTime();
        LiveCell.reached(() -> allWriteSince(live, sinceNs), RECOVERY);
        Fault.sleep(1);
        Trial trial = Trial.of(setup, fault, run, live.evidence(0), faultNs, System.nanoTime());
        if (fault.isPowerLoss() || trial.healthyKilled() > 0 || trial.secondWriter()) {
            close();
        }
        return trial;
    }

    private LiveCell readyLab(Fault fault) {
        HaSystem system = setup.system(fault);
        LiveCell used = cell;
        if (used != null && !fault.isPowerLoss()) {
            if (LiveCell.reached(() -> isReady(system, used), READY_AGAIN)) {
                return used;
            }
            progress.accept(setup.title() + " is not ready after the last fault and gets a new lab");
        }
        close();
        LiveCell live = boot(system);
        LiveCell.await(() -> isReady(system, live), READY, setup.title() + " does not become ready; see " + logs);
        return live;
    }

    private static boolean isReady(HaSystem system, LiveCell live) {
        return allWriteSince(live, System.nanoTime() - 1_000_000_000) && system.isReady(live);
    }

    private LiveCell boot(HaSystem system) {
        Timeline timeline = new Timeline();
        timeline.listen(entry -> progress.accept(timeline.line(entry)));
        LiveCell live = LiveCell.boot(system.plan(), checkout, timeline, line -> {});
        cell = live;
        system.start(live);
        return live;
    }

    private static boolean allWriteSince(LiveCell live, long sinceNs) {
        return live.plan().vms().stream()
                .allMatch(vm -> live.plan().hosts().stream()
                        .flatMap(host -> live.disks().last(vm, host).stream())
                        .anyMatch(write -> write.afterNs() > sinceNs));
    }

    @Override
    public void close() {
        try (LiveCell live = cell) {
            cell = null;
            if (live != null) {
                live.lab().collect(logs.resolve(live.plan().id()));
            }
        }
    }
}
