package io.quorumfence.lab.machine;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * What the real keeper does with a real kernel's watchdogs, each on a machine that has just booted. The agent's part,
 * which is to move the expiry, is played by the machine's shell (machine-init.sh: {@code keeper}, {@code lease},
 * {@code word}, {@code store}).
 */
public final class WatchdogTrials implements AutoCloseable {
    /** The keeper asks for 2 s, as profile fast does; that long again a last feed may be late. */
    private static final Duration WATCHDOG = Duration.ofSeconds(2);

    private static final Duration PROMISED = WATCHDOG.multipliedBy(2);
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final String DEVICE = "insmod /modules/i6300esb.ko";
    private static final String FAR = "lease 7 3600000";
    private static final String DEFAULT_KEEPER = "keeper --timeout-ms 5000 --accept-softdog";
    private static final String HAS_SPARE = "until [ $(($(word 96) & 128)) != 0 ]; do sleep 0.1; done";
    private static final String TIMEOUT = "cat /sys/class/watchdog/watchdog0/timeout";

    /**
     * What is tried on one machine.
     *
     * @param systemd on a machine whose systemd has a watchdog of its own
     */
    public record Trial(String name, boolean systemd, Consumer<Machine> play) {
        Trial(String name, Consumer<Machine> play) {
            this(name, false, play);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    public static final List<Trial> ALL = List.of(
            new Trial("expired-lease-resets", WatchdogTrials::expires),
            new Trial("orderly-stop-disarms", WatchdogTrials::stops),
            new Trial("nowayout-is-never-stopped", WatchdogTrials::hasNoWayOut),
            new Trial("idle-watchdog-resets-nothing", machine -> idles(machine, "", "inactive 2")),
            new Trial("idle-nowayout-has-its-longest-timeout", machine -> idles(machine, " nowayout=1", "active 2046")),
            new Trial("killed-keeper-resets", WatchdogTrials::isKilled),
            new Trial("late-feed-and-kill-take-three-timeouts", WatchdogTrials::isKilledAfterALateFeed),
            new Trial("lowered-timeout-resets-at-the-expiry", machine -> lowers(machine, DEVICE)),
            new Trial("softdog-is-lowered-too", machine -> lowers(machine, "insmod /modules/softdog.ko")),
            new Trial("lowered-timeout-bears-stall-and-outage", WatchdogTrials::bears),
            new Trial("spare-feeds-on-and-hands-over", WatchdogTrials::hasASpare),
            new Trial("late-feed-and-kill-beside-a-spare", machine -> isKilledLate(machine, false)),
            new Trial("late-feed-and-kill-of-both", machine -> isKilledLate(machine, true)),
            new Trial("lead-resets-at-the-expiry", WatchdogTrials::leads),
            new Trial("upgraded-keeper-does-not", WatchdogTrials::isUpgraded),
            new Trial("softdog-needs-consent", WatchdogTrials::isSoftdog),
            new Trial("refused-without-a-way-out-does-not-reset", WatchdogTrials::isSoftdogForGood),
            new Trial("missing-device-is-explained", WatchdogTrials::isMissing),
            new Trial("foreign-holder-is-named", WatchdogTrials::isHeld),
            new Trial("systemds-own-watchdog-is-named", true, WatchdogTrials::isSystemds),
            new Trial("out-of-memory-spares-the-keeper", WatchdogTrials::runsOutOfMemory),
            new Trial("busy-processors-do-not-starve-it", WatchdogTrials::isBusy),
            new Trial("sysrq-resets-at-once", WatchdogTrials::pullsSysrq));

    private final Path dir;

    private WatchdogTrials(Path dir) {
        this.dir = dir;
    }

    /** Makes the machine's boot image; the first time on a machine this fetches a kernel. */
    public static WatchdogTrials prepare(Checkout checkout) {
        WatchdogTrials trials = new WatchdogTrials(freshDirectory());
        try {
            Machine.makeImage(checkout, trials.dir);
            return trials;
        } catch (LabException e) {
            trials.close();
            throw e;
        }
    }

    private static Path freshDirectory() {
        try {
            return Files.createTempDirectory("qf-machine-");
        } catch (IOException e) {
            throw new LabException("no place for the machine's boot image: " + e.getMessage(), e);
        }
    }

    /**
     * Boots a machine and plays the trial on it.
     *
     * @throws LabException with the first thing that was not as it has to be
     */
    public void play(Trial trial) {
        try (Machine machine = Machine.boot(dir, trial.systemd())) {
            trial.play().accept(machine);
        }
    }

    @Override
    public void close() {
        Command.of("rm", "-r", dir).check("cannot remove " + dir);
    }

    private static void expires(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        same("the device's name", machine.check("identity"), "i6300ESB timer");
        same("the timeout that the device has", machine.check("word 80"), "2000");
        same("sysfs", machine.check("cat /sys/class/watchdog/watchdog0/state"), "active");
        machine.check("lease 7 " + LEASE.toMillis());
        machine.check("sleep 2");
        // Renewed in time: what counts is the last expiry.
        long before = System.nanoTime();
        machine.check("lease 7 " + LEASE.toMillis());
        long after = System.nanoTime();
        long bite = bites(machine, LEASE.plus(PROMISED));
        holds("the lease had ended", bite - before >= LEASE.toNanos());
        holds(
                "reset within the lease and twice the watchdog's time",
                bite - after <= LEASE.plus(PROMISED).toNanos());
        machine.awaitBoot();
        machine.check(DEVICE);
        machine.check("keeper");
        same("who reset this machine, as the next keeper tells it", machine.check("word 128"), "2");
    }

    private static void stops(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check(FAR);
        machine.check("store 112 1; sleep 1");
        holds(
                "a stop is refused while a lease stands",
                !machine.check("word 16").equals("0"));
        machine.check("store 48 " + Long.MAX_VALUE + "; while [ $(word 16) != 0 ]; do sleep 0.1; done");
        same("sysfs", machine.check("cat /sys/class/watchdog/watchdog0/state"), "inactive");
        lives(machine);
    }

    private static void hasNoWayOut(Machine machine) {
        machine.check(DEVICE + " nowayout=1");
        machine.check("keeper");
        same("open, and without a way out", machine.check("word 96"), "25");
        machine.check("store 112 1");
        lives(machine);
        same("sysfs", machine.check("cat /sys/class/watchdog/watchdog0/state"), "active");
        machine.check("kill -9 $(word 16)");
        bites(machine, PROMISED);
    }

    /** @param idle the device's state and timeout meanwhile */
    private static void idles(Machine machine, String options, String idle) {
        String show = "sleep 1; echo $(cat /sys/class/watchdog/watchdog0/state /sys/class/watchdog/watchdog0/timeout)";
        machine.check(DEVICE + options);
        machine.check("keeper");
        same("while it idles", machine.check("store 216 1; " + show), idle);
        same("after an upgrade", machine.check("keeper --take-over >/dev/null; " + show), idle);
        machine.check("kill -STOP $(word 16)");
        lives(machine);
        machine.check("kill -CONT $(word 16)");
        same("without the request", machine.check("store 216 0; " + show), "active 2");
        same("while it idles again", machine.check("store 216 1; " + show), idle);
        same("under a lease", machine.check(FAR + "; " + show), "active 2");
        machine.check("kill -STOP $(word 16)");
        bites(machine, PROMISED);
    }

    private static void isKilled(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check(FAR);
        machine.check("kill -9 $(word 16)");
        bites(machine, PROMISED);
    }

    /** The keeper passes its check, feeds 0.7 timeouts late, and is killed 0.7 timeouts after that. */
    private static void isKilledAfterALateFeed(Machine machine) {
        machine.check(DEVICE);
        machine.check("(export LD_PRELOAD=/modules/latefeed.so LATE_FEED=/run/late; keeper)");
        machine.check(FAR);
        machine.check("pid=$(word 16); touch /run/late; while [ -e /run/late ]; do sleep 0.02; done");
        long checked = System.nanoTime();
        machine.check("store 48 0; sleep 1.2; kill -CONT $pid; sleep 1.4; kill -9 $pid");
        long late = bites(machine, PROMISED) - checked;
        System.out.printf(Locale.ROOT, "        reset %.1f s after the check, with a timeout of 2 s%n", late / 1e9);
        holds("two timeouts are too few", late > PROMISED.toNanos());
        holds("three timeouts are enough", late <= WATCHDOG.multipliedBy(3).toNanos());
    }

    private static void leads(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check("store 208 " + WATCHDOG.toNanos());
        // Renewed while the watchdog counts down.
        machine.check("lease 7 3000; sleep 1.6; " + FAR);
        lives(machine);
        long before = System.nanoTime();
        machine.check("lease 7 " + LEASE.toMillis());
        long after = System.nanoTime();
        long bite = bites(machine, LEASE.plus(PROMISED));
        // The shell counts the lease from the keeper's last tick, a quarter of a second ago at most.
        holds(
                "no reset before the expiry",
                bite - before >= LEASE.minusMillis(300).toNanos());
        holds("reset at the expiry", bite - after <= LEASE.plusMillis(700).toNanos());
    }

    /** Starts a keeper with the default deadlines, and waits until it has tried the timeouts and has a spare. */
    private static void startLowering(Machine machine, String driver) {
        machine.check(driver);
        machine.check("(export LD_PRELOAD=/modules/latefeed.so LATE_FEED=/run/late; " + DEFAULT_KEEPER + ")");
        machine.check("store 208 5000000000; store 232 12000000000; " + HAS_SPARE);
        same("the shortest timeout that the driver took", machine.check("word 240"), "1000");
        same("the timeout afterwards", machine.check(TIMEOUT), "5");
    }

    /** Renews for the last time, and returns when that lease began, to a few tens of milliseconds. */
    private static long renew(Machine machine) {
        machine.check("tick=$(word 24); while [ $(word 24) = $tick ]; do :; done");
        long beganNs = System.nanoTime();
        machine.check("store 48 $((tick + 13250000000)); store 56 7");
        return beganNs;
    }

    private static double resetAge(Machine machine, long beganNs) {
        OptionalLong reset = machine.reset(Duration.ofSeconds(20));
        holds("the machine is reset", reset.isPresent());
        double age = (reset.orElseThrow() - beganNs) / 1e9;
        System.out.printf(Locale.ROOT, "        reset %.1f s after the renewal%n", age);
        return age;
    }

    private static void lowers(Machine machine, String driver) {
        startLowering(machine, driver);
        long beganNs = renew(machine);
        String each = "until [ $t = 1 ]; do t=$(" + TIMEOUT + "); echo $t; sleep 0.1; done";
        same("the driver's timeouts", machine.check("t=5; echo $(" + each + " | uniq)"), "5 4 3 2 1");
        double age = resetAge(machine, beganNs);
        holds("reset at the expiry", age > 12.6 && age < 13.5);
    }

    private static void bears(Machine machine) {
        startLowering(machine, DEVICE);
        // The stall begins just before the next renewal would have come, and so does the outage.
        renew(machine);
        machine.check("pid=$(word 16); sleep 0.9; kill -STOP $pid; sleep 4; kill -CONT $pid");
        renew(machine);
        same("the timeout late in the lease", machine.check("sleep 9; " + TIMEOUT), "2");
        same("the timeout after a renewal", machine.check(FAR + "; sleep 0.5; " + TIMEOUT), "5");
        lives(machine);
    }

    private static void hasASpare(Machine machine) {
        String closes = "dmesg | grep -c 'did not stop'; true";
        startLowering(machine, DEVICE);
        machine.check(FAR);
        machine.check("kill -9 $(spare); sleep 1.5; " + HAS_SPARE);
        machine.check("heir=$(spare); kill -9 $(word 16); sleep 1.5; [ $(word 16) = $heir ]");
        machine.check(HAS_SPARE + "; " + DEFAULT_KEEPER + " --take-over; sleep 0.5; " + HAS_SPARE);
        same("keepers and spares", machine.check("cat /proc/[0-9]*/comm | grep -c qf-keeper"), "2");
        same("times that the kernel saw its device closed", machine.check(closes), "0");
        machine.check("kill -9 $(spare) $(word 16); sleep 1; " + DEFAULT_KEEPER + "; " + HAS_SPARE);
        same("the same after the death of both", machine.check(closes), "1");
        lives(machine);
        machine.check("store 48 " + Long.MAX_VALUE + "; store 112 1; while [ $(word 16) != 0 ]; do sleep 0.1; done");
        same("sysfs", machine.check("sleep 0.5; cat /sys/class/watchdog/watchdog0/state"), "inactive");
    }

    /** The last feed with the full timeout comes 4.3 s late, and the kill 4.3 s after that. */
    private static void isKilledLate(Machine machine, boolean withSpare) {
        startLowering(machine, DEVICE);
        machine.check("pid=$(word 16); heir=$(spare)");
        long beganNs = renew(machine);
        machine.check("sleep 0.5; touch /run/late; while [ -e /run/late ]; do sleep 0.02; done");
        machine.check("sleep 4.3; kill -CONT $pid; sleep 0.05; kill -STOP $pid; sleep 4.3");
        machine.check("kill -9 " + (withSpare ? "$heir $pid" : "$pid"));
        double age = resetAge(machine, beganNs);
        holds("reset within its limit", withSpare ? age > 14 && age <= 16 : age <= 14);
    }

    private static void isUpgraded(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check(FAR);
        machine.check("(for i in 1 2 3 4 5; do keeper --take-over || exit 1; done)");
        same("hand-overs", machine.check("word 152"), "5");
        same("keepers that run", machine.check("pidof qf-keeper | wc -w"), "1");
        lives(machine);
        gapIsBelowTheWatchdogs(machine);
        same("times that the kernel saw its device closed", machine.check("dmesg | grep -c 'did not stop'; true"), "0");
        machine.check("kill -9 $(word 16)");
        bites(machine, PROMISED);
    }

    private static void isSoftdog(Machine machine) {
        machine.check("insmod /modules/softdog.ko");
        Machine.Said refused = machine.run("keeper");
        holds(
                "refused without consent, not: " + refused,
                refused.code() == 69 && refused.text().contains("it is softdog, which a locked-up CPU can stop"));
        same("sysfs", machine.check("cat /sys/class/watchdog/watchdog0/state"), "inactive");
        machine.check("keeper --accept-softdog");
        same("its label", machine.check("identity"), "Software Watchdog");
        machine.check("lease 7 1000");
        // No device bites here: the kernel resets the machine by itself.
        holds("reset", machine.reset(Duration.ofSeconds(1).plus(PROMISED)).isPresent());
    }

    private static void isSoftdogForGood(Machine machine) {
        machine.check("insmod /modules/softdog.ko nowayout=1 soft_margin=5");
        holds("refused without consent", machine.run("keeper").code() == 69);
        same("sysfs", machine.check("cat /sys/class/watchdog/watchdog0/state"), "inactive");
    }

    private static void isMissing(Machine machine) {
        String none = machine.run("keeper").text();
        holds("no driver is said, not: " + none, none.endsWith("the kernel has no watchdog: is its driver loaded?"));
        machine.check(DEVICE);
        String other = machine.run("keeper --watchdog /dev/watchdog7").text();
        holds("the other is named, not: " + other, other.endsWith("has /dev/watchdog0 (i6300ESB timer, inactive)"));
    }

    private static void isHeld(Machine machine) {
        machine.check(DEVICE);
        machine.check("(while echo .; do sleep 1; done) >/dev/watchdog & echo $! >/run/holder");
        machine.check("until [ $(cat /sys/class/watchdog/watchdog0/state) = active ]; do sleep 0.1; done");
        Machine.Said refused = machine.run("keeper");
        String holder = machine.check("cat /run/holder");
        holds(
                "refused, and pid " + holder + " named, not: " + refused,
                refused.code() == 69 && refused.text().endsWith("(pid " + holder + ") holds it"));
    }

    private static void isSystemds(Machine machine) {
        Machine.Said refused = machine.run("keeper");
        holds(
                "refused, and the setting named, not: " + refused,
                refused.code() == 69
                        && refused.text()
                                .endsWith("it is busy: systemd (pid 1) holds it;"
                                        + " set RuntimeWatchdogSec=0 in /etc/systemd/system.conf and reboot"));
        lives(machine);
    }

    private static void runsOutOfMemory(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check(FAR);
        same("its score", machine.check("cat /proc/$(word 16)/oom_score_adj"), "-1000");
        machine.check("[ $(awk '/VmLck/{print $2}' /proc/$(word 16)/status) -gt 0 ]");
        // Three times: each takes all the memory that there is, and is killed for it.
        machine.run("for i in 1 2 3; do tail /dev/zero; done");
        same("victims", machine.check("dmesg | grep -c 'Out of memory: Killed process.*tail'"), "3");
        lives(machine);
        gapIsBelowTheWatchdogs(machine);
    }

    private static void isBusy(Machine machine) {
        machine.check(DEVICE);
        machine.check("keeper");
        machine.check(FAR);
        machine.check("for i in 1 2 3 4 5 6 7 8; do (while :; do :; done) & done");
        lives(machine);
        gapIsBelowTheWatchdogs(machine);
    }

    private static void pullsSysrq(Machine machine) {
        machine.check("echo 0 >/proc/sys/kernel/sysrq"); // that setting is about keyboards
        machine.check("(sleep 1; printf b >/proc/sysrq-trigger) &");
        holds("reset", machine.reset(Duration.ofSeconds(3)).isPresent());
    }

    private static long bites(Machine machine, Duration within) {
        OptionalLong bite = machine.bite(within);
        holds("the watchdog resets the machine within " + within.toMillis() + " ms", bite.isPresent());
        return bite.orElseThrow();
    }

    private static void lives(Machine machine) {
        holds(
                "nothing resets the machine",
                machine.reset(PROMISED.plusSeconds(1)).isEmpty());
    }

    private static void gapIsBelowTheWatchdogs(Machine machine) {
        long gapMs = Long.parseLong(machine.check("word 144")) / 1_000_000;
        holds("the longest gap between two feeds is no " + gapMs + " ms", gapMs > 0 && gapMs < WATCHDOG.toMillis());
    }

    private static void same(String what, String is, String wanted) {
        holds(what + " is '" + wanted + "' (it is '" + is + "')", is.equals(wanted));
    }

    private static void holds(String what, boolean isSo) {
        if (!isSo) {
            throw new LabException("not so: " + what);
        }
    }
}
