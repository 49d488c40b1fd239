package io.quorumfence.agent.vm;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.vm.core.migration.HostChecks.Verdict;
import io.quorumfence.agent.vm.core.step.HostCommand.Health;
import io.quorumfence.config.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the site's health command, whose answer says whether VMs should avoid or leave this host. The command gets no
 * shell and no inherited environment. One thread uses it.
 */
final class HealthCommand {
    private static final int REASON_MAX = 200;
    private static final Pattern ANSWER = Pattern.compile("(?i)(ok|avoid|drain)(?:[\\s:,]+(.*))?");

    private final Program program;
    private final Duration timeout;

    HealthCommand(List<String> words, Duration timeout) {
        program = Program.isolated(words);
        this.timeout = timeout;
    }

    Health run() throws InterruptedException {
        try {
            return program.run("", timeout)
                    .map(ended -> ended.code() == 0
                            ? parse(ended.out())
                            : new Health(Verdict.FAILED, "ended with exit code " + ended.code()))
                    .orElseGet(() -> new Health(Verdict.FAILED, "did not finish within " + DurationText.of(timeout)));
        } catch (IOException e) {
            return new Health(Verdict.FAILED, "cannot be run: " + e.getMessage());
        }
    }

    /** Other output is not quoted, because nobody has vouched that it holds no secret. */
    static Health parse(String output) {
        Matcher answer = ANSWER.matcher(
                output.replace("\uFEFF", "").strip().lines().findFirst().orElse(""));
        if (!answer.matches()) {
            return new Health(Verdict.FAILED, "did not begin its output with ok, avoid or drain");
        }
        String reason = Objects.requireNonNullElse(answer.group(2), "")
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
        return new Health(
                Verdict.valueOf(answer.group(1).toUpperCase(Locale.ROOT)),
                reason.substring(0, Math.min(reason.length(), REASON_MAX)));
    }
}
