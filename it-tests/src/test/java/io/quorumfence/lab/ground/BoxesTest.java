package io.quorumfence.lab.ground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.config.Profile;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.RetriedTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two bare boxes, really booted. Skipped where they cannot be: not root, no FUSE, no libvirtd. */
@Extended
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BoxesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @SuppressWarnings("NullAway.Init") // set before the first test, or no test runs
    private Lab lab;

    @BeforeAll
    void boot() {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        List.of("/usr/sbin/libvirtd", "/usr/sbin/sshd", "/usr/bin/tini", "/usr/sbin/nft")
                .forEach(file -> assumeTrue(Files.exists(Path.of(file)), "needs " + file));
        Checkout checkout = Checkout.find();
        assumeTrue(
                checkout.missing(false).isEmpty(), () -> checkout.missing(false).orElseThrow());
        LabPlan plan = new LabPlan(
                Labs.freshId(),
                2,
                LabPlan.directories(1),
                Profile.FAST,
                Map.of(),
                Map.of(),
                0,
                List.of(),
                "cycle",
                Duration.ZERO,
                false);
        lab = new LabBoot(plan, checkout, line -> {}).up();
        // The lab raises this JVM's priority, at which later test classes would starve the other JVM.
        Command.of("sh", "-c", "renice -n 0 -p $(ls /proc/$PPID/task)").run();
    }

    @BeforeEach
    void bothHostsHaveBooted() {
        lab.cables().healAll();
        until(() -> reaches("h1", "10.77.1.2") && reaches("h2", "10.77.1.1"));
    }

    @AfterAll
    void leavesNothingBehind() {
        if (lab == null) {
            return;
        }
        Path cgroup = Cgroup.of(lab.plan().id());
        assertThat(cgroup).exists();
        lab.close();
        assertThat(cgroup).doesNotExist();
        assertThat(lab.dir()).doesNotExist();
        assertThat(Command.of("mount").check("mount")).doesNotContain(lab.plan().id());
    }

    @Test
    void sharedStoragesLookLikeOneExportAndTheHostsOwnDiskDoesNot() {
        for (Box box : lab.boxes()) {
            assertThat(shell(
                            box.name(),
                            "for at in /qf/vm /qf/s1 /var/lib/quorumfence; do findmnt -no SOURCE $at; done"))
                    .isEqualTo("qf-storage:/vm\nqf-storage:/s1\nqf-stallfs\n");
        }
    }

    @Test
    void aFileHasTheSameOwnerAndTimeOnEveryHost() {
        shell("h1", "mkdir -m 777 /qf/vm/open; setpriv --reuid 77 touch -d @1000.5 /qf/vm/open/file");
        assertThat(shell("h2", "stat -c '%u %.1Y' /qf/vm/open/file")).isEqualTo("77 1000.5\n");
    }

    @Test
    void statfsWaitsForAHungStorage() {
        StorageFaults storage = lab.box("h2").faults("vm");
        storage.hang(false, "");
        shell("h2", "{ stat -f /qf/vm && touch /run/answered; } >/dev/null 2>&1 &");
        until(() -> storage.status().contains("\"withheld\":1"));
        shell("h2", "test ! -e /run/answered");
        storage.mend("");
        until(() -> lab.shell("h2", "test -e /run/answered", false).run().code() == 0);
    }

    @Test
    void libvirtsFilesAndBootScriptsBelongToOneHostAndOutliveItsPower() {
        String files = "/etc/libvirt/mine /var/lib/libvirt/mine";
        shell("h2", "touch " + files);
        lab.shell("h2", "touch /run/booted", true).check("a boot script");
        lab.box("h2").powerOff();
        lab.box("h2").powerOn();
        until(() -> lab.shell("h2", "ls /run/booted " + files, false).run().code() == 0);
        assertThat(lab.shell("h1", "ls /run/booted " + files, false).run().out())
                .isEmpty();
    }

    @Test
    void aScriptEndsAtItsFirstFailedCommand() {
        Command.Output said =
                lab.shell("h1", "echo Größe; test -e /none; echo after", false).run();
        assertThat(said).isEqualTo(new Command.Output(1, "Größe\n", "failed: test -e /none\n"));
    }

    private String shell(String host, String script) {
        return lab.shell(host, script, false).check(script);
    }

    @Test
    void aHungWriteKeepsItsKilledAuthorAndLandsLater() {
        Box box = lab.box("h1");
        box.inside("truncate", "-s", "8192", "/qf/s1/late").check("truncate");
        box.faults("s1").hang(true, "/late");
        box.inside("bash", "-c", "echo late | dd of=/qf/s1/late conv=notrunc status=none & echo $! >/run/writer")
                .check("a writer");
        String pid = box.inside("cat", "/run/writer").check("its pid").strip();
        until(() -> box.faults("s1").status().contains("\"withheld\":1"));
        box.inside("kill", "-KILL", pid).check("kill");
        until(() -> state(box, pid).contains("D (disk sleep)"));
        assertThat(content("late")).doesNotContain("late");
        box.faults("s1").release(false, "/late");
        until(() -> content("late").contains("late"));
        until(() -> state(box, pid).isEmpty());
    }

    @Test
    void theOtherHostSeesNothingOfAHang() {
        lab.box("h1").faults("s1").hang(false, "/mine");
        lab.box("h2").inside("bash", "-c", "echo ok >/qf/s1/mine").within(LIMIT).check("the other host's write");
        lab.box("h1").faults("s1").mend("/mine");
        assertThat(content("mine")).isEqualTo("ok\n");
    }

    @Test
    void powerOffTakesADStateProcessAlongAndTheNextBootHasANewId() {
        Box box = lab.box("h2");
        String before = box.bootId();
        box.faults("s1").hang(true, "/stuck");
        box.inside("bash", "-c", "(echo x >/qf/s1/stuck) >/dev/null 2>&1 & sleep 0.2; kill -KILL $!")
                .check("a stuck writer");
        box.powerOff();
        assertThat(box.processes()).isEmpty();
        assertThat(box.isOn()).isFalse();
        box.powerOn();
        assertThat(box.inside("cat", "/proc/sys/kernel/random/boot_id")
                        .check("boot id")
                        .strip())
                .isEqualTo(box.bootId())
                .isNotEqualTo(before);
    }

    @Test
    void aWatchdogThatIsNoLongerFedResetsItsBox() {
        Box box = lab.box("h2");
        String before = box.bootId();
        box.inside("bash", "-c", "echo x >/run/qf-watchdog").check("one byte");
        until(() -> box.isOn() && !box.bootId().equals(before));
    }

    @Test
    void aCutIsSilentAndOneWay() {
        lab.cables().cut("h1", "management", Cables.Direction.IN, List.of("h2"));
        assertThat(reaches("h2", "10.77.1.1")).isFalse();
        until(() -> reaches("h2", "10.77.2.1"));
        lab.cables().healAll();
        until(() -> reaches("h2", "10.77.1.1"));
    }

    @RetriedTest(reason = "pings must return within 2 s")
    void aDelayHoldsPacketsBackAndLeavesCutsInForce() {
        lab.cables().delay("h1", "third", Duration.ofMillis(100), Duration.ZERO);
        until(() -> pings("h2", "10.77.3.1", 1).size() == 1);
        assertThat(pings("h2", "10.77.3.1", 3)).isNotEmpty().allMatch(millis -> millis >= 190);

        lab.cables().cut("h1", "third", Cables.Direction.IN, List.of("h2"));
        assertThat(reaches("h2", "10.77.3.1")).isFalse();

        lab.cables().heal("h1", "third");
        until(() -> pings("h2", "10.77.3.1", 1).stream().anyMatch(millis -> millis < 190));
    }

    @RetriedTest(reason = "pings must return within 2 s")
    void anotherProcessHealsALossOfSomePackets() {
        until(() -> reaches("h2", "10.77.2.1"));
        lab.cables().lose("h1", "storage", Cables.Direction.IN, List.of(), 50);
        assertThat(pings("h2", "10.77.2.1", 60)).hasSizeBetween(5, 55);

        try (Lab opened = Labs.open(Checkout.find(), lab.plan().id())) {
            assertThat(opened.plan()).isEqualTo(lab.plan());
            opened.cables().heal("h1", "storage");
        }
        assertThat(pings("h2", "10.77.2.1", 20)).hasSize(20);
    }

    @Test
    void anUnmountedStorageIsAnEmptyDirectoryUntilItIsMountedAgain() {
        Box box = lab.box("h1");
        box.inside("touch", "/qf/s1/here").check("touch");

        box.unmount("s1");
        assertThat(box.inside("ls", "/qf/s1").check("ls")).isEmpty();
        assertThat(box.inside("cat", "/proc/mounts").check("cat")).doesNotContain(" /qf/s1 ");

        box.remount("s1");
        assertThat(box.inside("ls", "/qf/s1").check("ls")).contains("here");
    }

    @Test
    void aLongTailDelaysSomeRequestsMore() {
        Box box = lab.box("h1");
        box.inside("touch", "/qf/s1/tail").check("touch");
        box.faults("s1").slowWithTail(1, 100, 4, true, "/tail");
        String script = "exec 3>>/qf/s1/tail; for _ in {1..50}; do a=${EPOCHREALTIME/./}; echo x >&3;"
                + " echo $((${EPOCHREALTIME/./} - a)); done";

        List<Long> micros = box.inside("bash", "-c", script)
                .check("writes")
                .lines()
                .map(Long::valueOf)
                .toList();

        box.faults("s1").mend("/tail");
        assertThat(micros).anyMatch(took -> took >= 100_000).anyMatch(took -> took < 100_000);
    }

    @Test
    void aFrozenBoxCanBePoweredOff() {
        Box box = lab.box("h1");
        box.freeze();
        box.powerOff();
        assertThat(box.processes()).isEmpty();
        box.powerOn();
        assertThat(box.isOn()).isTrue();
    }

    private boolean reaches(String host, String address) {
        return lab.box(host)
                        .inside("timeout", "1", "bash", "-c", "exec 3<>/dev/tcp/" + address + "/22")
                        .run()
                        .code()
                == 0;
    }

    /** The round trips in milliseconds of those that were answered. */
    private List<Double> pings(String host, String address, int count) {
        String said = lab.box(host)
                .inside("busybox", "ping", "-c", count, "-i", count > 5 ? "0.01" : "0.3", "-w", "2", address)
                .run()
                .out();
        return Pattern.compile("time=([0-9.]+)")
                .matcher(said)
                .results()
                .map(found -> Double.valueOf(found.group(1)))
                .toList();
    }

    private static String state(Box box, String pid) {
        return box.inside("grep", "-s", "State", "/proc/" + pid + "/status")
                .run()
                .out();
    }

    private String content(String file) {
        return Command.of("cat", lab.dir().resolve("storage/s1").resolve(file)).check("the file below the faults");
    }

    private static void until(BooleanSupplier condition) {
        long endNs = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("came true in time").isLessThan(endNs);
            Thread.onSpinWait();
        }
    }
}
