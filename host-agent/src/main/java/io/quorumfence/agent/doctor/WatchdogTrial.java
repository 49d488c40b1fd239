package io.quorumfence.agent.doctor;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.effect.local.KeeperWords;
import io.quorumfence.agent.effect.local.ProgramRun;
import io.quorumfence.agent.effect.local.RunDirectory;
import io.quorumfence.agent.probe.clock.KernelBoot;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shows that the watchdog really resets this host: pauses the keeper, and notes on the local disk how long the host
 * lives on. The note is judged after the reboot. Only for a host without VMs.
 */
public final class WatchdogTrial {
    private static final String CHECK = "watchdog-test";
    private static final long STEP_MS = 200;

    /** Watchdogs count in whole seconds. */
    private static final long SLACK_MS = 1_000;

    private static final Pattern NOTE = Pattern.compile("(\\S+) (\\d{1,9}) (\\d{1,9}) *\n");
    private static final String SURVIVED = "survived";

    private final AgentConfig config;
    private final Path note;

    public WatchdogTrial(AgentConfig config) {
        this.config = config;
        this.note = config.journal().resolveSibling("watchdog-test");
    }

    /** Returns only if the host was not reset. */
    public Finding run(Consumer<String> say) throws IOException, InterruptedException {
        try (AgentPages pages = new AgentPages(config)) {
            requireDispensable(pages.statusMessage());
            KeeperWords keeper = new RunDirectory(config.run())
                    .keeper()
                    .filter(words -> words.watchdogOpen() && words.keeperPid() > 0)
                    .orElseThrow(() -> refusal("the keeper holds no watchdog"));
            say.accept(
                    "The watchdog should reset this host in " + DurationText.of(Duration.ofMillis(keeper.watchdogMs()))
                            + ". After the boot, qf doctor shows the result.");
            Files.writeString(note, "");
            ProgramRun.of(List.of("sync", "-f", note.toString(), "/"), "", Duration.ofMinutes(1));
            Process pause = pause(keeper.keeperPid());
            try {
                outlive(keeper.watchdogMs(), pages);
            } finally {
                pause.getOutputStream().close();
                pause.waitFor();
            }
            write(SURVIVED, keeper.watchdogMs(), 0);
            return lastResult();
        }
    }

    /** However this process ends, the shell's input ends with it: the keeper resumes, and the note is void. */
    private Process pause(long keeperPid) throws IOException {
        String script =
                "trap '' HUP INT TERM PIPE; kill -STOP $1 && echo paused && read -r _; kill -CONT $1; rm -f \"$2\"";
        Process shell = new ProcessBuilder("sh", "-c", script, "sh", Long.toString(keeperPid), note.toString()).start();
        if (shell.inputReader().readLine() == null) {
            throw refusal("the keeper cannot be paused; run this as root");
        }
        return shell;
    }

    private void outlive(long timeoutMs, AgentPages pages) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String boot = new KernelBoot().bootId().toString();
        for (long livedMs = 0;
                livedMs <= 2 * timeoutMs + SLACK_MS;
                livedMs = (System.nanoTime() - startNs) / 1_000_000) {
            write(boot, timeoutMs, livedMs);
            requireDispensable(pages.statusMessage());
            Thread.sleep(STEP_MS);
        }
    }

    /** In place and at one length, so that the reset finds no file half replaced. */
    private void write(String state, long timeoutMs, long livedMs) throws IOException {
        Files.writeString(
                note,
                "%-63s\n".formatted(state + " " + timeoutMs + " " + livedMs),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.SYNC);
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

    Finding lastResult() throws IOException {
        return judge(
                Files.exists(note) ? TextFile.read(note) : "",
                new KernelBoot().bootId(),
                config.cell().host());
    }

    static Finding judge(String note, UUID boot, HostId host) {
        Matcher words = NOTE.matcher(note);
        String command = "qf doctor --test-watchdog " + host;
        if (!words.matches() || words.group(1).equals(boot.toString())) {
            return Finding.note(
                    CHECK,
                    "no test has shown that the watchdog resets this host",
                    "while it has no VM, run there: " + command + " (resets the host)");
        }
        String remedy = "check the firmware's watchdog settings or use another driver; then " + command;
        if (words.group(1).equals(SURVIVED)) {
            return Finding.fail(
                    CHECK,
                    "the watchdog did not reset this host within twice its timeout; a VM could run twice",
                    remedy);
        }
        long timeoutMs = Long.parseLong(words.group(2));
        long livedMs = Long.parseLong(words.group(3));
        String text = "the host was reset after about " + livedMs + " ms, with a timeout of " + timeoutMs + " ms";
        return livedMs <= timeoutMs + SLACK_MS ? Finding.ok(CHECK, text) : Finding.warn(CHECK, text, remedy);
    }
}
