package io.quorumfence.coordinator.notify.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Random deaths, restarts, partitions and outages among five coordinators. */
@Extended
class NotifierSeedsTest {
    private static final String PAGER = NotifierWorld.PAGER;
    private static final boolean NIGHTLY = "nightly".equals(System.getProperty("qf.test.tier"));

    private static void forEachSeed(BiConsumer<NotifierWorld, Random> run) {
        int from = Integer.getInteger("qf.sim.from", 0);
        for (int seed = from; seed < from + Integer.getInteger("qf.sim.seeds", NIGHTLY ? 300 : 10); seed++) {
            NotifierWorld world = new NotifierWorld(seed);
            try {
                run.accept(world, new Random(new SplittableRandom(seed).nextLong()));
            } catch (AssertionError e) {
                throw new AssertionError(
                        "replay with -Dqf.sim.seeds=1 -Dqf.sim.from=" + seed + ": "
                                + world.inbox(PAGER).stream()
                                        .map(notice -> notice.id() + " "
                                                + notice.content().phase())
                                        .toList()
                                + e.getMessage(),
                        e);
            }
        }
    }

    @Test
    void aFailureIsToldInOrderAndOnlyADeathRepeatsAMessage() {
        forEachSeed((world, random) -> {
            NotifierWorld.Node failed = world.nodes.get(random.nextInt(3));
            List<NotifierWorld.Node> rest =
                    world.nodes.stream().filter(node -> !node.equals(failed)).toList();
            List<Integer> deaths =
                    random.ints(random.nextInt(3), 0, 100).sorted().boxed().toList();
            int outageFrom = random.nextInt(90) - 30;
            int outageTo = outageFrom + random.nextInt(100);
            failed.fail(false);
            for (int second = 0; second < 220; second++) {
                world.receiversDown.clear();
                if (second >= outageFrom && second < outageTo) {
                    world.receiversDown.add(PAGER);
                }
                if (deaths.contains(second)) {
                    rest.get(deaths.indexOf(second)).kill();
                }
                if (second == 35) {
                    failed.fence(VmState.RUNNING);
                } else if (second == 70) {
                    failed.boot();
                }
                world.pass(1);
            }
            for (String receiver : world.inboxes.keySet()) {
                assertThat(world.distinct(receiver))
                        .extracting(notice -> notice.content().phase())
                        .containsExactly(Phase.BEGUN, Phase.SETTLED, Phase.OVER);
                assertThat(world.inbox(receiver).size()).isLessThanOrEqualTo(3 + 2 * deaths.size());
            }
        });
    }

    @Test
    void afterAnyFaultsTheLastMessageOfEachTopicIsTrueAndTheCellFallsQuiet() {
        forEachSeed((world, random) -> {
            world.nodes.forEach(node -> node.skewMs = random.nextInt(60_000));
            for (int i = 0; i < 40; i++) {
                disturb(world, random);
                advance(world, random);
                world.pass(1 + random.nextInt(15));
            }
            heal(world);
            world.pass(300);
            int sent = world.inbox(PAGER).size();
            world.pass(200);
            assertThat(world.inbox(PAGER).size()).isEqualTo(sent);

            Map<String, Notice> last = new HashMap<>();
            world.distinct(PAGER).forEach(notice -> last.put(notice.topic().key(), notice));
            List<String> truth = new ArrayList<>(world.alerts.isEmpty() ? List.of() : List.of("two-writers"));
            if (world.nodes.get(0).state == HostState.FENCED) {
                truth.add("h0 failed, vm-h0 is down");
            }
            assertThat(last.values())
                    .filteredOn(notice -> notice.content().phase() != Phase.OVER)
                    .extracting(notice -> notice.content().title())
                    .containsExactlyInAnyOrderElementsOf(truth);
            assertThat(last.keySet()).as("h1 only reboots").noneMatch(topic -> topic.contains("h1"));
        });
    }

    @Test
    void theEndIsToldEvenIfTheSenderDiesAsItSendsTheBeginning() {
        forEachSeed((world, random) -> {
            world.raise(AlertCode.TWO_WRITERS, null);
            for (int second = 0; second < 10 && world.titles(PAGER).isEmpty(); second++) {
                world.pass(1);
            }
            world.nodes.get(0).kill();
            world.alerts.clear();
            world.pass(60);
            assertThat(world.titles(PAGER)).startsWith("two-writers").endsWith("two-writers is over");
        });
    }

    private static void disturb(NotifierWorld world, Random random) {
        NotifierWorld.Node node = world.nodes.get(random.nextInt(NotifierWorld.SIZE));
        switch (random.nextInt(8)) {
            case 0 -> node.kill();
            case 1, 2 -> node.start();
            case 3 -> world.nodes.forEach(each -> each.side = random.nextInt(2));
            case 4 -> node.isBlind = !node.isBlind;
            case 5 -> node.isFirewalled = !node.isFirewalled;
            case 6 -> world.receiversDown.add(PAGER);
            default -> world.receiversDown.clear();
        }
    }

    /** h0 fails again and again, h1 reboots, and an alert comes and goes. */
    private static void advance(NotifierWorld world, Random random) {
        int choice = random.nextInt(4);
        NotifierWorld.Node node = world.nodes.get(choice);
        if (choice >= 2) {
            world.alerts.clear();
            if (choice == 2) {
                world.raise(AlertCode.TWO_WRITERS, null);
            }
        } else if (node.state == HostState.UP) {
            node.fail(choice == 1);
        } else if (node.state == HostState.SUSPECTED) {
            node.fence(VmState.DOWN);
        } else {
            node.boot();
            node.vm(VmState.RUNNING, node.host);
        }
    }

    private static void heal(NotifierWorld world) {
        world.receiversDown.clear();
        world.nodes.get(1).vm(VmState.RUNNING, "h2");
        for (NotifierWorld.Node node : world.nodes) {
            node.side = 0;
            node.isBlind = false;
            node.isFirewalled = false;
            if (node.notifier == null) {
                node.start();
            }
            if (node.state == HostState.SUSPECTED) {
                node.fence(VmState.DOWN);
            }
        }
    }
}
