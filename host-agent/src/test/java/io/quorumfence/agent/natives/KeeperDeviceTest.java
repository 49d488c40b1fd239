package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the keeper asks of a watchdog device, shown on a FAKE one (src/main/native/test/fakewatchdog.c): a preloaded
 * library answers the ioctls, and what the keeper writes goes to a FIFO. It says nothing about what a device does.
 */
@Timeout(60)
@Extended
class KeeperDeviceTest {

    private static final int SETTIMEOUT = 0x80;
    private static final int MAGICCLOSE = 0x100;
    private static final int ALARMONLY = 0x400;
    private static final int GOOD = SETTIMEOUT | MAGICCLOSE;
    private static final long SECOND = 1_000_000_000;

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path programs;

    private final Map<String, String> fake = new HashMap<>();
    private Path dir;
    private Path library;
    private FifoWatchdog watchdog;

    @BeforeEach
    void prepare() throws Exception {
        dir = litter.memoryDir();
        library = NativePrograms.compile("fakewatchdog.c", programs.resolve("fake.so"), "-shared", "-fPIC");
        watchdog = FifoWatchdog.read(litter, FifoWatchdog.make(litter, dir.resolve("fake-watchdog")));
    }

    @Test
    void publishesTheTimeoutThatTheDeviceReallyHas() throws Exception {
        Process keeper = start(GOOD, 60, "2000");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        page.awaitFeeds(2);
        assertThat(page.get(KeeperPage.TIMEOUT)).isEqualTo(60_000);
        assertThat(page.get(KeeperPage.KIND)).isEqualTo(1);
        assertThat(page.get(KeeperPage.FLAGS)).isEqualTo(KeeperPage.OPEN | KeeperPage.DISARM | KeeperPage.LEADS);
    }

    @Test
    void asksForNoMoreThanItWasTold() throws Exception {
        Process keeper = start(GOOD, 0, "2999");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        assertThat(new KeeperPage(dir.resolve("keeper")).get(KeeperPage.TIMEOUT))
                .isEqualTo(2000);
    }

    @Test
    void clearsAPretimeoutAlsoOfADeviceThatItTakesOver() throws Exception {
        Path pretimeout = dir.resolve("pretimeout");
        fake.put("FAKE_PRETIMEOUT", pretimeout.toString());
        for (String[] more : new String[][] {{}, {"--take-over"}}) {
            Files.createFile(pretimeout);
            assertThat(start(GOOD, 0, "10000", more).inputReader().readLine()).startsWith("running pid ");
            Litter.await("the pretimeout is cleared", () -> Files.notExists(pretimeout));
        }
        new KeeperPage(dir.resolve("keeper")).awaitFeeds(1);
    }

    @Test
    void disarmsInOrderOnRequest() throws Exception {
        Process keeper = start(GOOD, 0, "1000");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        new KeeperPage(dir.resolve("keeper")).set(KeeperPage.STOP, 1);
        assertThat(keeper.waitFor()).isZero();
        Litter.await("the last byte disarms", () -> watchdog.last() == 'V');
    }

    @Test
    void doesNotOpenTheDeviceAgainWhenAResetIsOwed() throws Exception {
        Process first = start(GOOD, 0, "1000");
        assertThat(first.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        page.awaitFeeds(1);
        page.arm(7, page.now() + 300_000_000);
        first.destroyForcibly().waitFor();
        Litter.awaitElapsed(Duration.ofMillis(600));
        int bytes = watchdog.bytes();

        assertOwed(start(GOOD, 0, "1000"));
        assertThat(page.get(KeeperPage.LATCHED)).isEqualTo(7);
        page.set(KeeperPage.EXPIRY, KeeperPage.NO_EXPIRY);
        assertOwed(start(GOOD, 0, "1000"));
        assertThat(watchdog.bytes()).isEqualTo(bytes);

        page.arm(8, KeeperPage.NO_EXPIRY);
        Process next = start(GOOD, 0, "1000");
        assertThat(next.inputReader().readLine()).startsWith("running pid ");
    }

    /** Opening feeds, and the lead has ended the feeding. */
    @Test
    void doesNotOpenTheDeviceAgainDuringTheCountdown() throws Exception {
        Process first = start(GOOD, 0, "5000");
        assertThat(first.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        page.set(KeeperPage.LEAD, 5 * SECOND);
        page.arm(7, page.now() + 3 * SECOND);
        first.destroyForcibly().waitFor();
        assertOwed(start(GOOD, 0, "5000"));
    }

    /** A driver may refuse a timeout, report another, or report one that its hardware does not have. */
    @ParameterizedTest
    @CsvSource({"FAKE_LEAST, 1, 0, 1000", "FAKE_LEAST, 3, 0, 3000", "FAKE_LEAST, 1, 5, 5000", "FAKE_LEFT, 4, 0, 4000"})
    void lowersOnlyToTimeoutsThatTheDeviceHasTaken(String name, String value, int reported, long leastMs)
            throws Exception {
        fake.put(name, value);
        KeeperPage page = startAskedToLower(reported);
        assertThat(page.get(KeeperPage.LEAST)).isEqualTo(leastMs);
        assertThat(page.has(KeeperPage.LOWERS)).isEqualTo(leastMs < 5000);
        assertThat(page.has(KeeperPage.SPARE)).isEqualTo(leastMs < 5000);
        assertThat(page.get(KeeperPage.TIMEOUT)).isEqualTo(5000);
    }

    @ParameterizedTest
    @CsvSource({"Software Watchdog, 1000", "i6300ESB timer, 1000", "another, 5000"})
    void lowersWithoutTheTimeLeftOnlyForKnownDrivers(String identity, long leastMs) throws Exception {
        fake.put("FAKE_IDENTITY", identity);
        KeeperPage page = startAskedToLower(0);
        assertThat(page.get(KeeperPage.LEAST)).isEqualTo(leastMs);
        assertThat(page.has(KeeperPage.LOWERS)).isEqualTo(leastMs < 5000);
    }

    /** Also a keeper that has taken the device over, as in an upgrade, and even if the driver told the time left. */
    @Test
    void triesNoLowerTimeoutOnTheIpmiWatchdog() throws Exception {
        fake.put("FAKE_IDENTITY", "IPMI");
        fake.put("FAKE_LEFT", "1");
        sysfs("action", "reset");
        for (String[] more : new String[][] {{}, {"--take-over"}}) {
            assertThat(start(0, 0, "5000", more).inputReader().readLine()).startsWith("running pid ");
            KeeperPage page = new KeeperPage(dir.resolve("keeper"));
            endSpareLater(page);
            page.set(KeeperPage.LEAD, 5 * SECOND);
            page.set(KeeperPage.FRESH, 12 * SECOND);
            page.awaitTicks(4);
            assertThat(page.get(KeeperPage.LEAST)).isZero();
            assertThat(page.has(KeeperPage.LOWERS)).isFalse();
        }
    }

    @Test
    void aSpareDoesNotLatchForASuspendFromBeforeTheHostWasArmed() throws Exception {
        Path clock = NativePrograms.compile("suspended.c", programs.resolve("clock.so"), "-shared", "-fPIC");
        fake.put("LD_PRELOAD", library + ":" + clock);
        fake.put("SUSPENDED", dir.resolve("suspended").toString());
        KeeperPage page = startAskedToLower(0);
        Files.createFile(dir.resolve("suspended"));
        page.awaitTicks(3);
        Litter.await("it has a spare", () -> page.has(KeeperPage.SPARE));
        page.arm(7, page.now() + 3600 * SECOND);

        long first = page.get(KeeperPage.PID);
        Litter.signal("KILL", first);
        Litter.await("its spare goes on", () -> page.get(KeeperPage.PID) != first);
        page.awaitTicks(3);
        assertThat(page.get(KeeperPage.LATCHED)).isZero();
    }

    @Test
    void theLastCountdownIsShortAndEndsAtTheExpiry() throws Exception {
        KeeperPage page = startAskedToLower(0);
        long expiryNs = page.now() + 13 * SECOND;
        page.arm(7, expiryNs);
        Litter.awaitElapsed(Duration.ofSeconds(12));
        Litter.await("it latches", () -> page.get(KeeperPage.LATCHED) == 7);
        assertThat(page.get(KeeperPage.DEVICE)).isEqualTo(1000);
        assertThat(page.get(KeeperPage.LAST_FEED) + SECOND).isBetween(expiryNs - SECOND, expiryNs + SECOND / 10);
    }

    @Test
    void theSpareGoesOnForAKilledKeeperAndASuccessorGoesOnLowering() throws Exception {
        KeeperPage page = startAskedToLower(0);
        page.arm(7, page.now() + 3600 * SECOND);
        long first = page.get(KeeperPage.PID);
        Litter.signal("KILL", first);
        Litter.await("its spare has one", () -> page.get(KeeperPage.PID) != first && page.has(KeeperPage.SPARE));
        page.awaitFeeds(2);

        long heir = page.get(KeeperPage.PID);
        List<ProcessHandle> spares =
                ProcessHandle.of(heir).orElseThrow().children().toList();
        Process next = start(GOOD, 0, "5000", "--take-over");
        endSpareLater(page);
        assertThat(next.inputReader().readLine()).startsWith("running pid ");
        assertThat(page.has(KeeperPage.LOWERS)).isTrue();
        Litter.await(
                "both have ended",
                () -> Litter.ended(heir) && Litter.ended(spares.get(0).pid()));
    }

    /** It says "L", where a keeper that lowers the timeout says "T". */
    @Test
    void aKeeperOfAnEarlierReleaseDoesNotGetAnArmedHostWhoseTimeoutIsLowered() throws Exception {
        KeeperPage page = startAskedToLower(0);
        page.arm(7, page.now() + 3600 * SECOND);
        fake.put("FAKE_OLD_KEEPER", "1");
        assertThat(Litter.end(start(GOOD, 0, "5000", "--take-over")).err())
                .endsWith("the running keeper keeps the watchdog\n");
        page.awaitFeeds(2);
    }

    /** With the default deadlines. Returns when the keeper has tried the timeouts. */
    private KeeperPage startAskedToLower(int reported) throws Exception {
        fake.putIfAbsent("FAKE_IDENTITY", "i6300ESB timer");
        Process keeper = start(GOOD, reported, "5000", "--accept-softdog");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        endSpareLater(page);
        page.set(KeeperPage.LEAD, 5 * SECOND);
        page.set(KeeperPage.FRESH, 12 * SECOND);
        Litter.await("it has tried", () -> page.get(KeeperPage.LEAST) != 0);
        page.awaitTicks(3);
        return page;
    }

    /** A stopped keeper starts no other spare. */
    private void endSpareLater(KeeperPage page) {
        litter.later(() -> {
            long pid = page.get(KeeperPage.PID);
            if (!Litter.ended(pid)) {
                Litter.signal("STOP", pid);
                ProcessHandle keeper = ProcessHandle.of(pid).orElseThrow();
                keeper.children().forEach(ProcessHandle::destroyForcibly);
                keeper.destroyForcibly();
            }
        });
    }

    private static void assertOwed(Process keeper) throws Exception {
        Litter.Result result = Litter.end(keeper);
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err()).endsWith("qf-keeper: the host must be reset, so the watchdog is not opened again\n");
    }

    @Test
    void refusesADeviceThatDisarmsWhenItsOwnerDies() throws Exception {
        assertRefused(start(SETTIMEOUT, 0, "2000"), "this watchdog disarms when its owner dies (no magic close)");
    }

    @Test
    void refusesADeviceThatResetsNothing() throws Exception {
        assertRefused(start(GOOD | ALARMONLY, 0, "2000"), "this watchdog raises an alarm and resets nothing");
    }

    @Test
    void refusesADeviceThatDoesNotTellItsTimeout() throws Exception {
        assertRefused(start(GOOD, -1, "2000"), "the watchdog does not report its timeout");
    }

    @Test
    void tellsWhatTheDeviceIsAndWhetherItResetThisHost() throws Exception {
        fake.put("FAKE_IDENTITY", "iTCO_wdt");
        fake.put("FAKE_BOOT", "32"); // WDIOF_CARDRESET
        Process keeper = start(GOOD, 60, "2000");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        assertThat(page.identity()).isEqualTo("iTCO_wdt");
        assertThat(page.get(KeeperPage.BOOT_STATUS)).isEqualTo(2);
        assertThat(page.get(KeeperPage.ASKED)).isEqualTo(2000);
        String said;
        do {
            said = keeper.errorReader().readLine();
        } while (said != null && !said.contains("asked for 2000 ms, got 60000 ms"));
        assertThat(said).isNotNull();
    }

    @Test
    void aDriverThatDoesNotKnowLeavesTheLastResetUnknown() throws Exception {
        Process keeper = start(GOOD, 0, "2000");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        assertThat(new KeeperPage(dir.resolve("keeper")).get(KeeperPage.BOOT_STATUS))
                .isZero();
    }

    @Test
    void refusesSoftdogThatNobodyAccepted() throws Exception {
        fake.put("FAKE_IDENTITY", "Software Watchdog");
        assertRefused(
                start(GOOD, 0, "2000"),
                "it is softdog, which a locked-up CPU can stop; only watchdog.accept: softdog lets it count");
    }

    @Test
    void takesSoftdogThatWasAccepted() throws Exception {
        fake.put("FAKE_IDENTITY", "Software Watchdog");
        Process keeper = start(GOOD, 0, "2000", "--accept-softdog");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
    }

    @Test
    void saysThatAnotherProcessHoldsTheDevice() throws Exception {
        fake.put("FAKE_BUSY", "1");
        Litter.Result result = Litter.end(start(GOOD, 0, "2000"));
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err()).endsWith(": it is busy: another process holds it\n");
    }

    @Test
    void aDriverWithoutAWayOutIsNeverStopped() throws Exception {
        sysfs("nowayout", "1");
        Process keeper = start(GOOD, 0, "1000");
        assertThat(keeper.inputReader().readLine()).startsWith("running pid ");
        KeeperPage page = new KeeperPage(dir.resolve("keeper"));
        assertThat(page.get(KeeperPage.FLAGS)).isEqualTo(KeeperPage.OPEN | KeeperPage.NOWAYOUT | KeeperPage.LEADS);
        page.set(KeeperPage.STOP, 1);
        page.awaitFeeds(4);
        assertThat(keeper.isAlive()).isTrue();
        assertThat(watchdog.last()).isEqualTo('.');
    }

    /** Opening arms it, and nothing disarms it again: the refusal would reset a healthy host. */
    @Test
    void aDriverWithoutAWayOutIsRefusedBeforeItIsOpened() throws Exception {
        sysfs("nowayout", "1");
        sysfs("identity", "Software Watchdog");
        fake.put("FAKE_IDENTITY", "Software Watchdog");
        Litter.Result softdog = Litter.end(start(GOOD, 0, "2000"));
        assertThat(softdog.code()).isEqualTo(69);
        assertThat(softdog.err()).contains("only watchdog.accept: softdog lets it count");
        assertThat(watchdog.bytes()).isZero();

        sysfs("identity", "a pager");
        fake.put("FAKE_IDENTITY", "a pager");
        sysfs("options", "0x" + Integer.toHexString(GOOD | ALARMONLY));
        Litter.Result pager = Litter.end(start(GOOD | ALARMONLY, 0, "2000"));
        assertThat(pager.code()).isEqualTo(69);
        assertThat(pager.err()).contains("this watchdog raises an alarm and resets nothing");
        assertThat(watchdog.bytes()).isZero();
    }

    @Test
    void refusesACharacterDeviceThatIsNoWatchdog() throws Exception {
        Litter.Result result = litter.run(
                NativePrograms.path("qf-keeper"),
                "--shm",
                dir + "/keeper",
                "--kind",
                "device",
                "--watchdog",
                "/dev/null",
                "--timeout-ms",
                "2000");
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err()).endsWith("qf-keeper: watchdog /dev/null: it is not a watchdog device\n");
    }

    @Test
    void refusesASharedPageThatMayWaitForADisk() throws Exception {
        Litter.Result result = litter.run(
                NativePrograms.path("qf-keeper"),
                "--shm",
                programs + "/keeper",
                "--kind",
                "device",
                "--watchdog",
                "/dev/null",
                "--timeout-ms",
                "2000");
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err()).contains("is not on a tmpfs").hasLineCount(1);
    }

    @Test
    void takesTheShortestTimeoutThatTheDriverAccepts() throws Exception {
        fake.put("FAKE_LEAST", "4");
        assertThat(start(GOOD, 0, "2000").inputReader().readLine()).startsWith("running pid ");
        assertThat(new KeeperPage(dir.resolve("keeper")).get(KeeperPage.TIMEOUT))
                .isEqualTo(4000);
    }

    @ParameterizedTest
    @CsvSource({"reset, N, false", "power_cycle, Y, true", "power_off, 0, false"})
    void takesTheIpmiWatchdogByItsModuleParameters(String action, String nowayout, boolean stays) throws Exception {
        fake.put("FAKE_IDENTITY", "IPMI");
        sysfs("action", action);
        sysfs("nowayout", nowayout);
        assertThat(start(0, 0, "2000").inputReader().readLine()).startsWith("running pid ");
        assertThat(new KeeperPage(dir.resolve("keeper")).get(KeeperPage.FLAGS))
                .isEqualTo(KeeperPage.OPEN | KeeperPage.LEADS | (stays ? KeeperPage.NOWAYOUT : KeeperPage.DISARM));
    }

    @Test
    void refusesAnIpmiWatchdogWithoutAnAction() throws Exception {
        fake.put("FAKE_IDENTITY", "IPMI");
        sysfs("action", "none");
        assertRefused(start(0, 0, "2000"), "ipmi_watchdog is set to reset nothing; load it with action=reset");
    }

    private void sysfs(String name, String text) throws IOException {
        Path directory = Files.createDirectories(programs.resolve("sysfs"));
        Files.writeString(directory.resolve(name), text + "\n");
        fake.put("FAKE_SYSFS", directory.toString());
    }

    private Process start(int options, int timeout, String asked, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                NativePrograms.path("qf-keeper"),
                "--shm",
                dir + "/keeper",
                "--kind",
                "device",
                "--watchdog",
                watchdog.path().toString(),
                "--timeout-ms",
                asked));
        command.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("LD_PRELOAD", library.toString());
        builder.environment().putAll(fake);
        builder.environment().put("FAKE_WATCHDOG", watchdog.path().toString());
        builder.environment().put("FAKE_OPTIONS", Integer.toString(options));
        builder.environment().put("FAKE_TIMEOUT", Integer.toString(timeout));
        return litter.start(builder);
    }

    private void assertRefused(Process keeper, String why) throws Exception {
        Litter.Result result = Litter.end(keeper);
        assertThat(result.code()).isEqualTo(69);
        assertThat(result.err()).endsWith(": " + why + "\n");
        Litter.await("opening armed it, so it is disarmed", () -> watchdog.last() == 'V');
        assertThat(watchdog.bytes()).isEqualTo(1);
    }
}
