package io.quorumfence.agent.effect.local;

import io.quorumfence.config.DurationText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** What a child process said. One that cannot start or exceeds its limit has code -1 and the cause in {@code err}. */
public record ProgramRun(int code, String out, String err) {
    /** A daemon that the child leaves behind, such as an ssh control master, may hold its standard error open. */
    private static final long LAST_WORDS_S = 2;

    /** Runs it to its end. Secrets belong in {@code input}, which no other process can list. */
    public static ProgramRun of(List<String> words, String input, Duration limit) {
        ExecutorService pipes = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "pipe");
            thread.setDaemon(true);
            return thread;
        });
        try {
            Process process = new ProcessBuilder(words).start();
            pipes.execute(() -> {
                try (PrintWriter in = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8))) {
                    in.print(input);
                }
            });
            var out = CompletableFuture.supplyAsync(() -> text(process.getInputStream()), pipes);
            var err = CompletableFuture.supplyAsync(() -> text(process.getErrorStream()), pipes);
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.toHandle().destroyForcibly();
                return new ProgramRun(-1, "", words.get(0) + " did not finish within " + DurationText.of(limit));
            }
            return new ProgramRun(
                    process.exitValue(),
                    out.join(),
                    err.completeOnTimeout("", LAST_WORDS_S, TimeUnit.SECONDS).join());
        } catch (IOException e) {
            return new ProgramRun(-1, "", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ProgramRun(-1, "", "interrupted");
        } finally {
            pipes.shutdown();
        }
    }

    /** Why it failed, in one line. */
    public String complaint() {
        List<String> lines = err.lines().filter(line -> !line.isBlank()).toList();
        return lines.isEmpty()
                ? "exit code " + code
                : String.join(" ", lines.subList(Math.max(0, lines.size() - 2), lines.size()));
    }

    private static String text(InputStream stream) {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without the output, which may be a secret. */
    @Override
    public String toString() {
        return "exit code " + code;
    }
}
