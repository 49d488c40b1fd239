package io.quorumfence.agent.host;

import io.quorumfence.config.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** What a child process said. One that cannot start or exceeds its limit has code -1 and the cause in {@code err}. */
public record ProgramRun(int code, String out, String err) {
    /** Runs it to its end. Secrets belong in {@code input}, which no other process can list. */
    public static ProgramRun of(List<String> words, String input, Duration limit) {
        try {
            return Program.inheriting(words)
                    .run(input, limit)
                    .map(ended -> ended.isWhole()
                            ? new ProgramRun(ended.code(), ended.out(), ended.err())
                            : new ProgramRun(-1, "", words.get(0) + " printed too much output"))
                    .orElseGet(() ->
                            new ProgramRun(-1, "", words.get(0) + " did not finish within " + DurationText.of(limit)));
        } catch (IOException e) {
            return new ProgramRun(-1, "", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ProgramRun(-1, "", "interrupted");
        }
    }

    /** Why it failed, in one line. */
    public String complaint() {
        List<String> lines = err.lines().filter(line -> !line.isBlank()).toList();
        return lines.isEmpty()
                ? "exit code " + code
                : String.join(" ", lines.subList(Math.max(0, lines.size() - 2), lines.size()));
    }

    /** Without the output, which may be a secret. */
    @Override
    public String toString() {
        return "exit code " + code;
    }
}
