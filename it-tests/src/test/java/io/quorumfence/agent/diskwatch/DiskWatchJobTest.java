package io.quorumfence.agent.diskwatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.fencing.core.Verdicts;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.config.Profile;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk watch is a periodic job, which the simulator does not run. */
class DiskWatchJobTest {
    private static final String ERROR = "an error that nobody foresaw";

    private final AtomicLong nowNs = new AtomicLong();
    private final CompletableFuture<Void> repair = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(30)
    void aTickThatFailsOrHangsIsOverdueUntilOneSucceeds(boolean hangs) throws InterruptedException {
        SimCell cell = new SimCell(
                Schedule.configs(3, 1, 1, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 3, false), 1, false);
        cell.powerOnAll();
        cell.run(10_000);
        AgentState state = Objects.requireNonNull(cell.host(0).agent.state());
        long seenNs = cell.host(0).nowNs();
        DiskFacts facts = DiskFacts.of(CoreView.of(state), Verdicts.of(state, seenNs), seenNs);
        Supplier<DiskView> view = () -> {
            if (hangs) {
                repair.join();
            } else if (!repair.isDone()) {
                throw new IllegalStateException(ERROR);
            }
            return new DiskView(facts, vm -> false, Long.MAX_VALUE);
        };
        DiskSettings settings = new DiskSettings(cell.host(0).config, Optional.empty(), false);
        DiskWatch.Spec spec = new DiskWatch.Spec(
                settings,
                "test:///default",
                Path.of("/bin/false"),
                nowNs::get,
                view,
                new Disks(),
                new HostVms("test:///default"),
                Map::of);
        try (DiskWatch watch = new DiskWatch(spec, new DiskWatch.Outlets(alerts -> {}, command -> {}))) {
            watch.start();
            assertThat(watch.overdue()).isEmpty();

            nowNs.set(RecurringJob.LIMIT_NS + 1);
            String why = hangs ? "it has not finished within 40 s" : ERROR;
            await(watch, Optional.of("cannot watch the disks of its VMs: " + why));
            repair.complete(null);
            await(watch, Optional.empty());
        } finally {
            repair.complete(null);
        }
    }

    private static void await(DiskWatch watch, Optional<String> expected) throws InterruptedException {
        for (int tries = 0; tries < 200 && !watch.overdue().equals(expected); tries++) {
            Thread.sleep(50);
        }
        assertThat(watch.overdue()).isEqualTo(expected);
    }
}
