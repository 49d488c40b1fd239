package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.HostChecks.Verdict;
import io.quorumfence.config.DurationText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs the site's health command, without a shell or an inherited environment. One thread uses it. */
final class HealthCommand {
    private static final int OUTPUT_MAX = 4_096;
    private static final int REASON_MAX = 200;
    private static final Pattern ANSWER = Pattern.compile("(?i)(ok|avoid|drain)(?:[\\s:,]+(.*))?");

    /** @param detail the reason that it gave, or how it failed */
    record Result(Verdict verdict, String detail) {}

    private final List<String> words;
    private final Duration timeout;
    private @Nullable Process last;

    HealthCommand(List<String> words, Duration timeout) {
        this.words = words;
        this.timeout = timeout;
    }

    Result run() throws InterruptedException {
        Result late = new Result(Verdict.FAILED, "did not finish within " + DurationText.of(timeout));
        if (last != null && last.isAlive()) {
            return late; // It waits for a device and cannot be killed. Another one would join it.
        }
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        try {
            Process process = builder.start();
            last = process;
            try (InputStream out = process.getInputStream()) {
                Optional<String> said = await(process, out);
                if (said.isEmpty()) {
                    List<ProcessHandle> children = process.descendants().toList();
                    process.destroyForcibly();
                    children.forEach(ProcessHandle::destroyForcibly);
                    return late;
                }
                return process.exitValue() == 0
                        ? parse(said.get())
                        : new Result(Verdict.FAILED, "ended with exit code " + process.exitValue());
            }
        } catch (IOException e) {
            return new Result(Verdict.FAILED, "cannot be run: " + e.getMessage());
        }
    }

    /** It never blocks in a read, because a child that the command leaves behind may keep the pipe open. */
    private Optional<String> await(Process process, InputStream out) throws IOException, InterruptedException {
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        long endNs = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - endNs < 0) {
            boolean hasEnded = process.waitFor(20, TimeUnit.MILLISECONDS);
            byte[] more = out.readNBytes(out.available());
            kept.write(more, 0, Math.min(more.length, OUTPUT_MAX - kept.size()));
            if (hasEnded) {
                return Optional.of(kept.toString(StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }

    /** Other output is not quoted, because nobody has vouched that it holds no secret. */
    static Result parse(String output) {
        Matcher answer = ANSWER.matcher(
                output.replace("\uFEFF", "").strip().lines().findFirst().orElse(""));
        if (!answer.matches()) {
            return new Result(Verdict.FAILED, "did not begin its output with ok, avoid or drain");
        }
        String reason = Objects.requireNonNullElse(answer.group(2), "")
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
        return new Result(
                Verdict.valueOf(answer.group(1).toUpperCase(Locale.ROOT)),
                reason.substring(0, Math.min(reason.length(), REASON_MAX)));
    }
}
