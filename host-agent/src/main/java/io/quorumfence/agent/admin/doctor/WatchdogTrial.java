package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.local.KeeperWords;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.fencing.local.WatchdogMeasurement;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Shows that the watchdog really resets this host: pauses the keeper, and notes on the local disk how long the host
 * lives on. The note is judged after the reboot. Only for a host without VMs.
 */
public final class WatchdogTrial {
    private static final String CHECK = "watchdog-test";
    private static final long STEP_MS = 200;

    /** Watchdogs count in whole seconds. */
    private static final long SLACK_MS = 1_000;

    private final AgentConfig config;
    private final Path note;

    public WatchdogTrial(AgentConfig config) {
        this.config = config;
        this.note = WatchdogMeasurement.fileBeside(config.journal());
    }

    /** Returns only if the host was not reset. */
    public Finding run(Consumer<String> say) throws IOException, InterruptedException {
        try (AgentPages pages = new AgentPages(config)) {
            Optional<StatusMessage> status = pages.statusMessage();
            requireDispensable(status);
            String identity =
                    device(status).map(StatusMessage.Watchdog::identity).orElse("");
            KeeperWords keeper = new RunDirectory(config.run())
                    .wakeWatchdog()
                    .filter(words -> words.watchdogOpen() && words.keeperPid() > 0)
                    .orElseThrow(() -> refusal("the keeper holds no watchdog"));
            say.accept(
                    "The watchdog should reset this host in " + DurationText.of(Duration.ofMillis(keeper.watchdogMs()))
                            + ". After the boot, qf doctor shows the result.");
            WatchdogMeasurement before = read();
            Files.writeString(note, before.line());
            ProgramRun.of(List.of("sync", "-f", note.toString(), "/"), "", Duration.ofMinutes(1));
            Process pause = pause(keeper.keeperPid(), before);
            long livedMs;
            try {
                livedMs = outlive(keeper.watchdogMs(), identity, pages);
            } finally {
                pause.getOutputStream().close();
                pause.waitFor();
            }
            write(new WatchdogMeasurement(WatchdogMeasurement.SURVIVED, keeper.watchdogMs(), livedMs, identity));
            return lastResult(status);
        }
    }

    /** However this process ends, the shell's input ends with it: the keeper resumes, and the old note is back. */
    private Process pause(long keeperPid, WatchdogMeasurement before) throws IOException {
        String script = "trap '' HUP INT TERM PIPE; kill -STOP $1 && echo paused && read -r _; kill -CONT $1;"
                + " printf %s \"$3\" >\"$2\"";
        Process shell = new ProcessBuilder(
                        "sh", "-c", script, "sh", Long.toString(keeperPid), note.toString(), before.line())
                .start();
        if (shell.inputReader().readLine() == null) {
            throw refusal("the keeper cannot be paused; run this as root");
        }
        return shell;
    }

    /** Waits long enough to measure a device that counts down twice. Returns how long that was. */
    private long outlive(long timeoutMs, String identity, AgentPages pages) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String boot = new KernelBoot().bootId().toString();
        long livedMs = 0;
        while (livedMs <= 3 * timeoutMs + SLACK_MS) {
            write(new WatchdogMeasurement(boot, timeoutMs, livedMs, identity));
            requireDispensable(pages.statusMessage());
            Thread.sleep(STEP_MS);
            livedMs = (System.nanoTime() - startNs) / 1_000_000;
        }
        return livedMs;
    }

    /** In place, so that the reset finds no file half replaced. */
    private void write(WatchdogMeasurement measurement) throws IOException {
        Files.writeString(
                note, measurement.line(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }

    static void requireDispensable(Optional<StatusMessage> answer) {
        StatusMessage status =
                answer.orElseThrow(() -> refusal("the agent does not answer, so the host's VMs are unknown"));
        if (!status.vms().isEmpty()) {
            throw refusal("VMs run on this host; migrate them first");
        }
        if (!status.vmsComplete()) {
            throw refusal("the host's VMs cannot be listed");
        }
        if (status.terms() == null || status.terms().armed()) {
            throw refusal("the host is still armed; try again in a minute");
        }
        if (status.peers().anyMatch(StatusMessage.Peer::suspected)) {
            throw refusal("another host is silent, and the cell may need this one");
        }
    }

    private static StartException refusal(String why) {
        return StartException.unavailable("no watchdog test: " + why);
    }

    private WatchdogMeasurement read() throws IOException {
        return WatchdogMeasurement.read(note, new KernelBoot().bootId());
    }

    private static Optional<StatusMessage.Watchdog> device(Optional<StatusMessage> status) {
        return status.map(StatusMessage::keeper)
                .filter(StatusMessage.Keeper::watchdogOpen)
                .map(StatusMessage.Keeper::watchdog);
    }

    Finding lastResult(Optional<StatusMessage> status) throws IOException {
        WatchdogMeasurement measured = read();
        return judge(
                measured,
                device(status).map(StatusMessage.Watchdog::identity).orElse(measured.identity()),
                device(status).map(StatusMessage.Watchdog::timeoutMs).orElse(measured.timeoutMs()),
                status.map(StatusMessage::terms)
                        .map(terms -> terms.watchdogMs())
                        .orElse(0L),
                config.cell().host());
    }

    /** {@code publishedMs} is the time to a reset that the running agent tells its peers, or 0 if it tells none. */
    static Finding judge(WatchdogMeasurement measured, String device, long timeoutMs, long publishedMs, HostId host) {
        String command = "qf doctor --test-watchdog " + host;
        String remedy = "check the firmware's watchdog settings or use another driver; then " + command;
        if (measured.covers(device) && measured.state().equals(WatchdogMeasurement.SURVIVED)) {
            return Finding.fail(
                    CHECK, "the watchdog did not reset this host in the test; a VM could run twice", remedy);
        }
        long lateMs = measured.lateMs(device, timeoutMs);
        if (lateMs > 0 && publishedMs > 0 && publishedMs < timeoutMs + lateMs) {
            return Finding.fail(
                    CHECK,
                    "the watchdog may reset this host " + lateMs
                            + " ms late, and the running agent does not allow for that; a VM could run twice",
                    "systemctl restart quorumfence-agent");
        }
        String delay = "the proof by time takes about " + (3 * lateMs + 500) / 1000 + " s longer";
        if (!measured.covers(device)) {
            return Finding.note(
                    CHECK,
                    "no test has shown that the watchdog resets this host"
                            + (lateMs > 0 ? "; " + device + " may take twice its timeout, so " + delay : ""),
                    "while it has no VM, run there: " + command + " (resets the host)");
        }
        String text = "the host was reset after about " + measured.livedMs() + " ms, with a timeout of "
                + measured.timeoutMs() + " ms";
        if (measured.isEarly()) {
            Finding.Level level =
                    2 * measured.livedMs() < measured.timeoutMs() ? Finding.Level.FAIL : Finding.Level.WARN;
            return new Finding(level, CHECK, text + "; a short outage or stopping its VMs can reset this host", remedy);
        }
        if (lateMs == 0) {
            return Finding.ok(CHECK, text);
        }
        return measured.livedMs() <= measured.timeoutMs() + SLACK_MS
                ? Finding.ok(CHECK, text + ", so " + delay)
                : Finding.warn(CHECK, text + ", so " + delay, remedy);
    }
}
