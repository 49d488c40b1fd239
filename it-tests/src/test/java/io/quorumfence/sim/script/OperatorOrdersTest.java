package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Every order of a few words of honest operators and plain faults around a host with a VM. Callers start whatever they
 * may: the VM must not run twice (I1), who is healthy keeps his lease (I5), beside one lost host the VM runs, and once
 * all is healed it starts (I7). An ordinary run takes a fixed share of the orders of three; with
 * {@code -Dqf.test.tier=nightly} all of them are played in every way.
 */
@Extended
class OperatorOrdersTest {
    private static final boolean NIGHTLY = "nightly".equals(System.getProperty("qf.test.tier"));
    private static final int LONGEST = 3;
    private static final int SHARE = 128;
    /** {@code -Dqf.orders.day=N} plays another share. */
    private static final long CHOSEN_SHARE = Long.getLong("qf.orders.day", 0);

    /** The next act comes at once, while somebody works on the last one, or when that is over. */
    private record Way(int hosts, long gapMs) {}

    private static final List<Way> WAYS =
            List.of(new Way(3, 300), new Way(3, 8_000), new Way(3, 18_000), new Way(4, 8_000));

    private static final Map<String, Predicate<OperatorPlay>> ACTS = acts();

    private static Map<String, Predicate<OperatorPlay>> acts() {
        Map<String, Predicate<OperatorPlay>> all = new LinkedHashMap<>();
        for (int host = 1; host <= 3; host++) {
            int at = host;
            all.put("power of h" + at, play -> play.power(at));
            all.put("network of h" + at, play -> play.network(at));
            all.put("storages of h" + at, play -> play.storages(at));
            all.put("agent of h" + at, play -> play.agent(at));
            all.put("reaction of h" + at, play -> play.reaction(at));
            all.put("shutdown of h" + at, play -> play.shutDown(at));
            all.put("death of h" + at, play -> play.confirmDead(at));
            all.put("member h" + at, play -> play.member(at));
            all.put("release of h" + at, play -> play.release(at));
            all.put("permit for h" + at, play -> play.asks(at));
        }
        all.put("class", OperatorPlay::vmClass);
        all.put("cancel", OperatorPlay::cancel);
        return all;
    }

    @Test
    void noOrderStartsItTwiceOrNeverAgain() {
        List<String> broken = new ArrayList<>();
        int orders = 0;
        for (int way = 0; way < (NIGHTLY ? WAYS.size() : 1); way++) {
            orders += follow(way, List.of(), broken);
        }
        System.out.println(orders + " orders of up to " + LONGEST + " acts, share " + CHOSEN_SHARE);
        assertThat(broken).isEmpty();
    }

    @Test
    void aBeatThatLandsAfterTheResetPutsOffTheStartOnce() {
        OperatorPlay play = new OperatorPlay(4, false);
        happens(play, List.of("cancel", "storages of h1", "agent of h1"), 8_000);
        assertThat(play.end()).isEmpty();
    }

    private static int follow(int way, List<String> before, List<String> broken) {
        int orders = 0;
        for (String act : ACTS.keySet()) {
            List<String> order = new ArrayList<>(before);
            order.add(act);
            if (isTwin(order) || !isDue(order)) {
                continue;
            }
            Way one = WAYS.get(Math.floorMod(order.hashCode() + CHOSEN_SHARE + way, WAYS.size()));
            OperatorPlay play = new OperatorPlay(one.hosts, order.toString().contains("release"));
            if (!happens(play, order, one.gapMs)) {
                continue;
            }
            String verdict = play.end();
            if (verdict.isEmpty()) {
                orders += 1 + (order.size() < LONGEST ? follow(way, order, broken) : 0);
            } else {
                broken.add(order + ", " + one + ": " + verdict);
            }
        }
        return orders;
    }

    /** The same with h2 and h3 changed over. */
    private static boolean isTwin(List<String> order) {
        return order.stream()
                .filter(act -> act.endsWith("h2") || act.endsWith("h3"))
                .findFirst()
                .filter(act -> act.endsWith("h3"))
                .isPresent();
    }

    private static boolean isDue(List<String> order) {
        return NIGHTLY
                || order.size() < LONGEST
                || Math.floorMod(order.hashCode() / WAYS.size() + CHOSEN_SHARE, SHARE) == 0;
    }

    /** Whether something came of the last act. */
    private static boolean happens(OperatorPlay play, List<String> order, long gapMs) {
        boolean happened = false;
        for (String act : order) {
            play.pass(happened ? gapMs : 0);
            happened = Objects.requireNonNull(ACTS.get(act)).test(play);
        }
        return happened;
    }
}
