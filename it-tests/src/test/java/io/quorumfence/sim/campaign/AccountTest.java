package io.quorumfence.sim.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.AccountWatch;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.Violation;
import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In the campaign's states, the status says only what is true. {@code -Dqf.account.seeds=N} plays more seeds. */
class AccountTest {
    private static final long FROM = Long.getLong("qf.account.from", 0);
    private static final int SEEDS =
            Integer.getInteger("qf.account.seeds", "nightly".equals(System.getProperty("qf.test.tier")) ? 40 : 4);

    /** Rare states: a VM cannot write for over 20 s (60, 156), a drain ends (63), and one is blocked (188). */
    private static final long[] CHOSEN = {60, 156, 63, 188};

    private static LongStream seedsWithRecovery() {
        return LongStream.iterate(FROM, seed -> seed + 1)
                .filter(seed -> Schedule.of(seed, Schedule.Wish.NONE).recovers());
    }

    private static Run run(long seed) {
        Run run = new Run(Schedule.of(seed, Schedule.Wish.NONE), false);
        // The campaign drains no host. A drain of all hosts is blocked, because their VMs have nowhere to go.
        SplittableRandom random = new SplittableRandom(seed);
        List<SimHost> drained = switch (random.nextInt(6)) {
            case 0 -> run.cell.hosts();
            case 1, 2 -> List.of(run.cell.host(random.nextInt(run.cell.size())));
            default -> List.of();
        };
        run.cell.time.after(
                random.nextLong(4_000, 12_000) * SimCell.MILLI,
                () -> Objects.requireNonNull(run.cell.recovery).livingCoordinators().stream()
                        .findFirst()
                        .ifPresent(coordinator -> drained.forEach(host -> coordinator.drain(host, ""))));
        return run;
    }

    @Test
    @Extended
    void theStatusAgreesWithTheWorld() {
        List<String> untruths = new ArrayList<>();
        Map<String, Integer> checked = new TreeMap<>();
        LongStream.concat(seedsWithRecovery().limit(SEEDS), LongStream.of(CHOSEN))
                .forEach(seed -> {
                    Run run = run(seed);
                    AccountWatch watch = new AccountWatch(run.cell);
                    run.observer = watch::look;
                    // The campaign judges the run itself, but an exception of the status would end it unnoticed.
                    Stream<String> crashes = run.go().violations().stream()
                            .filter(violation -> violation.invariant().equals("CRASH"))
                            .map(Violation::what);
                    Stream.concat(crashes, watch.untruths.stream())
                            .limit(1)
                            .forEach(what -> untruths.add(
                                    what + "; replay with -Dqf.account.from=" + seed + " -Dqf.account.seeds=1\n"));
                    watch.checked.forEach((kind, count) -> checked.merge(kind, count, Integer::sum));
                });
        assertThat(untruths).as("after the checks %s", checked).isEmpty();
        assertThat(checked)
                .containsKeys("account", "healthy", "running", "writes", "survives", "stall", "drained", "blocked");
    }

    @Test
    void watchingChangesNoRun() {
        LongStream.of(156, 188).forEach(seed -> {
            Run watched = run(seed);
            watched.observer = new AccountWatch(watched.cell)::look;
            assertThat(watched.go().fingerprint()).isEqualTo(run(seed).go().fingerprint());
        });
    }
}
