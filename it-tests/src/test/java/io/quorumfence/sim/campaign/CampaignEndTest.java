package io.quorumfence.sim.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorumfence.sim.world.Violation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How a campaign ends, and what it tells on its way. Its runs are fakes here; {@link CampaignTest} has real ones. */
class CampaignEndTest {
    private static final int THREADS = 4;

    private final List<String> told = new CopyOnWriteArrayList<>();

    private static Run.Result verdict(long seed, Violation... broken) {
        return new Run.Result(seed, 0, 0, 0, 0, 0, 0, Map.of(), Map.of(), Map.of(), List.of(), List.of(broken), 0);
    }

    @Test
    void aSeedThatKillsItsThreadFailsTheCampaign() {
        Campaign campaign = new Campaign(
                seed -> {
                    if (seed == 7) {
                        throw new StackOverflowError();
                    }
                    return verdict(seed);
                },
                " --hosts 3",
                THREADS,
                told::add);

        assertThatIllegalStateException()
                .isThrownBy(() -> campaign.run(1, 100))
                .withMessage("no verdict: java.lang.StackOverflowError; replay with: ./qf sim replay 7 --hosts 3");
    }

    @Test
    void aCampaignThatIsStoppedHasLeftNoGap() {
        List<Long> played = new CopyOnWriteArrayList<>();
        CompletableFuture<Campaign> campaign = new CompletableFuture<>();
        campaign.complete(new Campaign(
                seed -> {
                    if (seed >= 600) {
                        campaign.join().stop();
                    }
                    played.add(seed);
                    return verdict(seed);
                },
                "",
                THREADS,
                told::add));

        long schedules = campaign.join().run(500, 1_000).schedules();

        assertThat(schedules).isBetween(101L, 100L + THREADS);
        assertThat(played)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(500, 500 + schedules).boxed().toList());
    }

    @Test
    void aFailingSeedIsToldAndTheOthersGoOn() {
        Violation twice = new Violation("I1", "two hosts run it");
        Campaign campaign =
                new Campaign(seed -> seed == 7 ? verdict(seed, twice) : verdict(seed), "", THREADS, told::add);

        Summary sum = campaign.run(1, 100);

        assertThat(told).containsExactly("I1 two hosts run it; replay with: ./qf sim replay 7");
        assertThat(sum.progress(1_300, 10)).isEqualTo("100 of 1,300 seeds, 1 failed; 10 a second, about 2 min to go");
    }
}
