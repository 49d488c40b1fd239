package io.quorumfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a script of {@code coordinator/web/test} in Chromium. When the script prints {@code step: NAME}, the test runs
 * that step, such as cutting a host's power, and the script goes on. Screenshots go to {@code target/screenshots}.
 */
public final class BrowserScript {
    private static final String STEP = "step: ";

    private BrowserScript() {}

    /** The browser from QF_CHROMIUM or the PATH. Skips the test if there is none, or if the page was not built. */
    public static Path requireBrowser() {
        assumeTrue(BrowserScript.class.getResource("/page/index.html") != null, "skipped: the page is not built");
        Optional<Path> found = Optional.ofNullable(System.getenv("QF_CHROMIUM"))
                .map(Path::of)
                .or(() -> Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .map(directory -> Path.of(directory, "chromium"))
                        .filter(Files::isExecutable)
                        .findFirst());
        assumeTrue(found.isPresent(), "skipped: chromium is not on the PATH, and QF_CHROMIUM is not set");
        return found.orElseThrow();
    }

    public static void run(String script, Map<String, String> environment, Map<String, Runnable> steps)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("node", "../coordinator/web/test/" + script).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("QF_CHROMIUM", requireBrowser().toString());
        Process node = builder.start();
        List<String> output = new ArrayList<>();
        try (BufferedReader lines = node.inputReader(StandardCharsets.UTF_8);
                PrintStream replies = new PrintStream(node.getOutputStream(), true, StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (line.startsWith(STEP)) {
                    Objects.requireNonNull(steps.get(line.substring(STEP.length())), line)
                            .run();
                    replies.println("done");
                }
            }
            assertThat(node.waitFor()).as("%s", String.join("\n", output)).isZero();
            assertThat(output)
                    .containsAll(steps.keySet().stream().map(STEP::concat).toList());
        } finally {
            node.destroy();
        }
    }
}
