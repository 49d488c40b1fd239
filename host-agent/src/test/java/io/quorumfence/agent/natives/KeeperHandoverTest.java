package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.RetriedTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A newer keeper takes over: the upgrade of the keeper resets nobody, and what goes wrong with it changes nothing. */
@Timeout(60)
class KeeperHandoverTest {
    private static final long FAR = Duration.ofHours(1).toNanos();

    @RegisterExtension
    final Litter litter = new Litter();

    private Path dir;
    private KeeperRun run;
    private FifoWatchdog watchdog;

    @BeforeEach
    void aKeeperFeeds() throws Exception {
        dir = litter.memoryDir();
        run = new KeeperRun(litter, dir);
        watchdog = FifoWatchdog.read(litter, FifoWatchdog.make(litter, dir.resolve("fifo")));
    }

    @Test
    void theSuccessorFeedsOnAndTheOldOneEndsWithoutADisarm() throws Exception {
        Process old = run.start("fifo");
        KeeperPage page = run.page();
        page.arm(7, page.now() + FAR);
        page.awaitFeeds(3);
        Process successor = takeOver();
        assertThat(successor.inputReader().readLine()).isEqualTo("running pid " + successor.pid());
        assertThat(old.waitFor()).isZero();
        page.awaitFeeds(5);
        assertThat(page.get(KeeperPage.PID)).isEqualTo(successor.pid());
        assertThat(page.get(KeeperPage.HANDOVERS)).isEqualTo(1);
        assertThat(page.get(KeeperPage.FLAGS) & KeeperPage.OPEN).isEqualTo(KeeperPage.OPEN);
        assertThat(page.get(KeeperPage.LATCHED)).isZero();
        Litter.await("the last byte is a feed", () -> watchdog.last() == '.');
    }

    /** Its unit starts it again after exit code 0, so that it takes over from a keeper that the agent has started. */
    @Test
    void aSupervisedKeeperTakesOverByItselfAndTellsAStopFromAHandover() throws Exception {
        Process unsupervised = run.start("fifo");
        ProcessBuilder unit = new ProcessBuilder(run.command("fifo"));
        unit.environment().put("QF_KEEPER_SUPERVISED", "1");
        Process first = litter.start(unit);
        assertThat(first.inputReader().readLine()).startsWith("running");
        assertThat(unsupervised.waitFor()).isZero();
        Process second = litter.start(unit);
        assertThat(second.inputReader().readLine()).startsWith("running");
        assertThat(first.waitFor()).isZero();
        run.page().set(KeeperPage.STOP, 1);
        assertThat(second.waitFor()).isEqualTo(75);
    }

    /** The longest gap is counted over the hand-overs; the watchdog of profile fast waits for 2 s. */
    @RetriedTest(reason = "measures that no feed is 1 s late")
    void onTheFastestProfileNoHandoverComesNearTheWatchdogsTime() throws Exception {
        Process keeper = litter.start(new ProcessBuilder(run.command("fifo", "--timeout-ms", "2000")));
        assertThat(keeper.inputReader().readLine()).startsWith("running");
        KeeperPage page = run.page();
        page.arm(7, page.now() + FAR);
        for (int i = 0; i < 5; i++) {
            Process successor = takeOver();
            assertThat(successor.inputReader().readLine()).startsWith("running");
            assertThat(keeper.waitFor()).isZero();
            keeper = successor;
        }
        page.awaitFeeds(2);
        assertThat(page.get(KeeperPage.HANDOVERS)).isEqualTo(5);
        assertThat(Duration.ofNanos(page.get(KeeperPage.WORST_GAP)))
                .isBetween(Duration.ofMillis(1), Duration.ofSeconds(1));
    }

    /** Else both would be gone, and a healthy host would be reset. */
    @Test
    void theOldOnesWordCountsThatArrivesInTheInstantInWhichTheWaitEnds() throws Exception {
        Process old = run.start("fifo");
        Path late = NativePrograms.compile("latehandover.c", dir.resolve("late.so"), "-shared", "-fPIC");
        ProcessBuilder builder = new ProcessBuilder(run.command("fifo", "--take-over"));
        builder.environment().put("LD_PRELOAD", late.toString());
        Process successor = litter.start(builder);
        assertThat(successor.inputReader().readLine()).startsWith("running");
        assertThat(old.waitFor()).isZero();
        run.page().awaitFeeds(3);
    }

    @Test
    void anOldOneThatHangsIsNotWaitedForAndGoesOnWhenItWakes() throws Exception {
        Process old = run.start("fifo");
        KeeperPage page = run.page();
        Litter.signal("STOP", old.pid());
        Litter.Result impatient = litter.run(run.command("fifo", "--take-over").toArray(String[]::new));
        assertThat(impatient.code()).isEqualTo(69);
        assertThat(impatient.err()).endsWith("the running keeper did not hand over\n");
        Litter.signal("CONT", old.pid());
        page.awaitFeeds(5);
        assertThat(old.isAlive()).isTrue();
        Litter.await("the last byte is a feed", () -> watchdog.last() == '.');
    }

    @Test
    void itCanBeTakenOverAgainAndIsStillStartedOnlyOnce() throws Exception {
        Process first = run.start("fifo");
        Process second = takeOver();
        assertThat(second.inputReader().readLine()).startsWith("running");
        assertThat(first.waitFor()).isZero();
        Process third = takeOver();
        assertThat(third.inputReader().readLine()).startsWith("running");
        assertThat(second.waitFor()).isZero();
        Litter.Result again = litter.run(run.command("fifo").toArray(String[]::new));
        assertThat(again.out()).isEqualTo("already running pid " + third.pid() + "\n");
    }

    /** Without the flag the successor speaks as a keeper of an earlier release does. */
    @Test
    void aKeeperWithoutTheLeadGetsOnlyAnUnarmedHost() throws Exception {
        Process running = run.start("fifo");
        KeeperPage page = run.page();
        page.set(KeeperPage.FLAGS, page.get(KeeperPage.FLAGS) & ~KeeperPage.LEADS);
        page.arm(7, page.now() + FAR);
        Litter.Result refused = litter.run(run.command("fifo", "--take-over").toArray(String[]::new));
        assertThat(refused.err()).endsWith("the running keeper keeps the watchdog\n");
        page.awaitFeeds(3);

        page.set(KeeperPage.EXPIRY, KeeperPage.NO_EXPIRY);
        assertThat(takeOver().inputReader().readLine()).startsWith("running");
        assertThat(running.waitFor()).isZero();
    }

    @Test
    void asADaemonItLeavesItsStarter() throws Exception {
        Process old = run.start("fifo");
        List<String> command = new ArrayList<>(run.command("fifo", "--take-over", "--daemon"));
        Litter.Result started = litter.run(command.toArray(String[]::new));
        assertThat(started.code()).isZero();
        long pid = Long.parseLong(started.out().strip().substring("running pid ".length()));
        run.killLater(pid);
        assertThat(old.waitFor()).isZero();
        run.page().awaitFeeds(3);
    }

    @Test
    void aShutdownOfTheHostSparesIt() throws Exception {
        Process keeper = run.start("fifo");
        run.page().awaitFeeds(1);
        assertThat(Files.readString(Path.of("/proc/" + keeper.pid() + "/cmdline")))
                .as("what systemd-shutdown looks at")
                .startsWith("@");
        Process successor = takeOver();
        assertThat(successor.inputReader().readLine()).startsWith("running");
        assertThat(Files.readString(Path.of("/proc/" + successor.pid() + "/cmdline")))
                .startsWith("@");
    }

    @Test
    void aLeaseExpiryIsInherited() throws Exception {
        Process old = run.start("fifo");
        KeeperPage page = run.page();
        page.arm(7, page.now());
        Litter.await("it latches", () -> page.get(KeeperPage.LATCHED) == 7);
        Process successor = takeOver();
        assertThat(successor.inputReader().readLine()).startsWith("running");
        assertThat(old.waitFor()).isZero();
        long bytes = page.get(KeeperPage.FEEDS);
        Litter.await("each feed is a byte", () -> watchdog.bytes() == bytes);
        page.set(KeeperPage.EXPIRY, page.now() + FAR);
        page.awaitTicks(6);
        assertThat(watchdog.bytes()).as("what had latched is fed by nobody").isEqualTo(bytes);
    }

    @Test
    void theOldOneGoesOnWhenItsSuccessorCannotBe() throws Exception {
        Process old = run.start("fifo");
        Litter.Result other = litter.run(run.command("none", "--take-over").toArray(String[]::new));
        assertThat(other.code()).isEqualTo(69);
        assertThat(other.err()).contains("uses another kind of watchdog").hasLineCount(1);
        run.page().awaitFeeds(5);
        assertThat(old.isAlive()).isTrue();
        Process successor = takeOver();
        assertThat(successor.inputReader().readLine()).startsWith("running");
        assertThat(old.waitFor()).isZero();
    }

    @Test
    void withoutAKeeperThereIsNothingToTakeOver() throws Exception {
        Litter.Result result = litter.run(run.command("fifo", "--take-over").toArray(String[]::new));
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err())
                .contains("none runs, or it is too old to hand over")
                .hasLineCount(1);
    }

    @Test
    void theDoorIsItsOwnersAloneAndGoesWithAnOrderlyStop() throws Exception {
        Process keeper = run.start("fifo");
        Path door = dir.resolve("keeper.door");
        assertThat(Files.getPosixFilePermissions(door))
                .isEqualTo(java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
        run.page().set(KeeperPage.STOP, 1);
        assertThat(keeper.waitFor()).isZero();
        assertThat(door).doesNotExist();
    }

    @Test
    void killedTheSuccessorLeavesTheWatchdogWithoutADisarm() throws Exception {
        Process old = run.start("fifo");
        Process successor = takeOver();
        assertThat(successor.inputReader().readLine()).startsWith("running");
        assertThat(old.waitFor()).isZero();
        successor.destroyForcibly().waitFor();
        Litter.await("the last byte is a feed", () -> watchdog.last() == '.');
    }

    private Process takeOver() throws Exception {
        return litter.start(new ProcessBuilder(run.command("fifo", "--take-over")));
    }
}
