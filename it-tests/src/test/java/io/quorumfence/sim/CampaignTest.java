package io.quorumfence.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.sim.campaign.Campaign;
import io.quorumfence.sim.campaign.ReportReplay;
import io.quorumfence.sim.campaign.Run;
import io.quorumfence.sim.campaign.Summary;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Campaigns of seeds. The extended tier always takes the same 1,500, so that one commit has one result. With
 * {@code -Dqf.test.tier=nightly} it takes 75,000 that change each day. Every thousandth runs
 * twice and must go the same way. {@code -Dqf.sim.seeds} and {@code -Dqf.sim.from} pin how many, and which.
 */
@Extended
@Execution(ExecutionMode.CONCURRENT)
class CampaignTest {
    private static final boolean NIGHTLY = "nightly".equals(System.getProperty("qf.test.tier"));
    private static final int THREADS = Runtime.getRuntime().availableProcessors();
    /** Keeps the nightly seeds apart from the fixed ones. */
    private static final long NIGHTS = 1L << 40;

    private static long firstSeed(long seeds) {
        return NIGHTLY ? NIGHTS + LocalDate.now(ZoneOffset.UTC).toEpochDay() * seeds : 1;
    }

    private static Summary run(Schedule.Wish wish, long from, long seeds, int threads) {
        long began = System.nanoTime();
        Summary sum = new Campaign(wish, threads, System.out::println).run(from, seeds);
        System.out.println("simulated " + wish + " from seed " + from + ": "
                + sum.json((System.nanoTime() - began) / 1e9, wish.profile(), wish.pins()));
        return sum;
    }

    private static void clean(Summary sum, long seeds, Schedule.Wish wish) {
        assertThat(sum.failures().stream()
                        .map(failure -> failure.violations().get(0) + "; replay with: "
                                + Summary.replayOf(failure.seed(), wish.pins())))
                .isEmpty();
        assertThat(sum.schedules()).isEqualTo(seeds);
        assertThat(sum.falseFences()).isZero();
    }

    private static List<String> regressionSeeds() throws IOException {
        try (InputStream file = CampaignTest.class.getResourceAsStream("/sim/regression-seeds.txt")) {
            String text = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines().filter(line -> !line.startsWith("#")).toList();
        }
    }

    @Test
    void randomSchedulesBreakNothing() {
        long seeds = Long.getLong("qf.sim.seeds", NIGHTLY ? 75_000 : 1_500);
        long from = Long.getLong("qf.sim.from", firstSeed(seeds));
        System.out.println("seeds " + from + " to " + (from + seeds - 1) + "; again with -Dqf.sim.from=" + from);
        Summary sum = run(Schedule.Wish.NONE, from, seeds, THREADS);
        clean(sum, seeds, Schedule.Wish.NONE);
        // A campaign that starts no VM, proves nobody or grants nothing would prove nothing.
        assertThat(sum.starts()).isGreaterThan(seeds);
        assertThat(sum.checks().get("seedsJudged")).isGreaterThan(seeds * 3 / 4);
        assertThat(sum.checks().get("comebacks")).isGreaterThan(seeds / 4);
        assertThat(sum.checks().get("recoveryStarts")).isPositive();
        assertThat(sum.checks().get("blocklistEntries")).isPositive();
        assertThat(sum.checks().get("vmStops")).isPositive();
        assertThat(sum.checks().get("seedsInstalled")).isGreaterThanOrEqualTo(seeds / 3);
        assertThat(sum.checks().get("storageChanges")).isPositive();
        assertThat(sum.checks().get("resumes")).isPositive();
        assertThat(sum.checks().get("lostFinishes")).isPositive();
        assertThat(sum.vmsExcusedPercent()).isBetween(1.0, 30.0);
        assertThat(sum.permitSeconds(1)).isPositive();
    }

    @Test
    void operatorsCommandsBreakNothing() {
        long seeds = NIGHTLY ? 5_000 : 300;
        Schedule.Wish wish = new Schedule.Wish(0, 0, Optional.empty(), Story.ANY, false, 1, false, true);

        Summary sum = run(wish, firstSeed(seeds), seeds, THREADS);

        clean(sum, seeds, wish);
        assertThat(sum.checks().get("seedsWithRecovery")).isEqualTo(seeds);
        assertThat(sum.checks().get("commandsDone")).isGreaterThan(seeds);
        assertThat(sum.checks().get("commandsFailed")).isPositive();
    }

    @Test
    void seedsThatOnceFailedHold() throws IOException {
        List<String> lines = regressionSeeds();
        assertThat(lines).isNotEmpty();
        for (String line : lines) {
            String words = line.substring(0, line.indexOf(':'));
            SimCommands.Replay replay = CommandLine.populateCommand(new SimCommands.Replay(), words.split(" "));
            assertThat(new Run(Schedule.of(replay.seed, replay.pins.wish()), false)
                            .go()
                            .violations())
                    .as("replay with: ./qf sim replay " + words)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(value = Story.class, mode = EnumSource.Mode.EXCLUDE, names = "ANY")
    void everyStoryEndsWell(Story story) {
        long seeds = NIGHTLY ? 200 : 10;
        Schedule.Wish wish = new Schedule.Wish(0, Optional.empty(), story);
        clean(run(wish, 1, seeds, THREADS), seeds, wish);
    }

    @ParameterizedTest
    @EnumSource(value = Story.class, mode = EnumSource.Mode.EXCLUDE, names = "ANY")
    void noFaultOfAStoryIsHealedBeforeItsTime(Story story) {
        for (long seed = 1; seed <= 20; seed++) {
            Schedule schedule = Schedule.of(seed, new Schedule.Wish(0, Optional.empty(), story));
            assertThat(schedule.faults())
                    .filteredOn(fault -> fault.forNs() != Fault.FOR_GOOD)
                    .allMatch(fault -> fault.atNs() + fault.forNs() <= schedule.faultsUntilNs());
        }
    }

    /** Cells with a past, on each number of storages that a configuration may have. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void incidentsInARowBreakNothing(int storages) {
        long seeds = NIGHTLY ? 200 : 20;
        Schedule.Wish wish = new Schedule.Wish(0, storages, Optional.empty(), Story.ANY, false, 5, true);
        Summary sum = run(wish, firstSeed(5 * seeds) + (storages - 1) * seeds, seeds, THREADS);
        clean(sum, seeds, wish);
        assertThat(Schedule.of(1, wish).configs().get(0).storages()).hasSize(storages);
        assertThat(sum.permitSeconds(1)).isPositive();
    }

    /** The start gate of production, polling and asking agents that fail. */
    @Test
    void coordinatorsAllowNothingTwice() {
        long seeds = NIGHTLY ? 1_000 : 100;
        Schedule.Wish wish = new Schedule.Wish(0, Optional.empty(), Story.ANY, true);
        Summary sum = run(wish, firstSeed(seeds), seeds, THREADS);
        clean(sum, seeds, wish);
        assertThat(sum.permitSeconds(1)).isPositive();
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void permitsComeWithinThePublishedBudget(Profile profile) {
        long seeds = NIGHTLY ? 50 : 30;
        Schedule.Wish wish = new Schedule.Wish(0, Optional.of(profile), Story.POWER_LOSS, true);
        Summary sum = run(wish, 1, seeds, THREADS);
        clean(sum, seeds, wish);
        assertThat(sum.permitSeconds(1))
                .isBetween(1.0, (double) profile.budget().toSeconds());
    }

    @Test
    void aCellOfSixtyFourHostsBehavesLikeASmallOne() {
        Schedule.Wish wish = new Schedule.Wish(64, Optional.empty(), Story.ANY);
        long seeds = NIGHTLY ? 5 : 1;
        clean(run(wish, 1, seeds, THREADS), seeds, wish);
    }

    @Test
    void theFieldReportCostsNobodyAVm() {
        ReportReplay.Outcome outcome = ReportReplay.play(1, NIGHTLY ? 4 : 0.5);
        System.out.println(outcome);
        assertThat(outcome.stalls()).isGreaterThan(20);
        assertThat(outcome.resets()).isZero();
        assertThat(outcome.vmsStopped()).isZero();
    }
}
