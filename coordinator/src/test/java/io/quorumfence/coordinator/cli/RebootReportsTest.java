package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the coordinators learn of {@code qf cell reboot}. */
class RebootReportsTest {
    /** FAKE ssh: no host has stored a round, and the operator's command never ends. */
    private static final String SSH = """
            #!/bin/sh
            script=$(cat)
            echo quorumfence-output
            case $script in *"'stage' '"*) [ -e "$0.drained" ] && echo RUNNING || echo DUE ;; esac
            """;

    @TempDir
    Path directory;

    @Test
    void aStepIsReportedWhenItChangesAndEveryTwoMinutesAndAgainAfterAFailure() {
        List<String> posted = new ArrayList<>();
        AtomicBoolean isDown = new AtomicBoolean(true);
        RebootReporter reporter = new RebootReporter((host, report) -> {
            if (isDown.getAndSet(false)) {
                throw new CliFault(Exit.UNAVAILABLE, "no coordinator");
            }
            posted.add(host + " " + report.text());
        });
        for (int second = 0; second < 250; second += 2) {
            reporter.running(
                    "h1",
                    second % 4 == 0 ? "resync: " + (900 - second) + " left" : "",
                    TimeUnit.SECONDS.toNanos(second));
        }
        reporter.running("h2", "", TimeUnit.SECONDS.toNanos(250));
        reporter.stopped("h2", RebootState.REBOOT_HALTED, "one\ntwo " + "x".repeat(300));
        reporter.running("h2", "too late", TimeUnit.SECONDS.toNanos(900));

        assertThat(posted).hasSize(5).startsWith("h1 resync: 900 left").contains("h2 beginning");
        assertThat(posted.get(4)).startsWith("h2 one two x").hasSize(203);
    }

    @Test
    void aHaltSurvivesARestartOfTheCoordinatorUntilTheRoundEnds() {
        try (Rig rig = new Rig(directory)) {
            assertThat(report(rig, "reboot-paused")).isEqualTo(400);
            assertThat(report(rig, "reboot-halted")).isEqualTo(200);
            Waits.until("it is stored", () -> rig.get("/v1/events").body().contains("reboot-halted"));
            rig.restart();
            Waits.until("it is an alert", () -> rig.get("/v1/status").body().contains("has halted at h1: why."));

            report(rig, "reboot-ended");
            Waits.until("it is over", () -> !rig.get("/v1/status").body().contains("reboot-halted"));
        }
    }

    private static int report(Rig rig, String state) {
        String body = JsonObject.of("state", state, "text", "why").encode();
        return rig.send(rig.url(), "POST", "/v1/hosts/h1/reboot-report", body, "application/json")
                .statusCode();
    }

    @Test
    @Extended
    void aClosedTerminalHaltsTheRoundAndStatusDoesNotAdviseAResume() throws IOException, InterruptedException {
        Path ssh = Files.writeString(directory.resolve("ssh"), SSH);
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        try (Rig rig = new Rig(directory);
                FakeRecovery recovery = new FakeRecovery(rig)) {
            Supplier<String> status = () -> String.join(
                    "\n",
                    StatusScreen.of(
                            ApiReader.read(
                                            new JsonObject(rig.send(recovery.url(), "GET", "/v1/status", "", "")
                                                    .body()),
                                            Status.class)
                                    .cells()
                                    .get(0),
                            false));
            Waits.until("the cell is well", () -> status.get().startsWith("HEALTHY"));
            // A shell that has started the tests in the background makes them ignore the signal.
            ProcessBuilder command = new ProcessBuilder(
                            "env",
                            "--default-signal=HUP",
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Qf.class.getName(),
                            "cell",
                            "reboot",
                            "h1",
                            "--run",
                            "true")
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("output").toFile());
            command.environment().put("PATH", directory + ":" + System.getenv("PATH"));
            command.environment().put("QF_COORDINATOR", recovery.url());
            Process qf = command.start();
            try {
                Waits.until("h1 is drained", () -> status.get().contains("h1 is drained until qf cell reboot"));
                Files.createFile(directory.resolve("ssh.drained"));
                Waits.until(
                        "the step shows",
                        () -> status.get().contains("qf cell reboot is at h1: waiting for the command"));
                new ProcessBuilder("sh", "-c", "kill -HUP " + qf.pid()).start().waitFor();
                Waits.until("the halt shows", () -> status.get().contains("[reboot-halted]"));
            } finally {
                qf.destroyForcibly();
            }

            assertThat(status.get())
                    .contains("has halted at h1: It was interrupted, or its terminal was closed. h1 goes on running")
                    .doesNotContain("qf host resume");
        }
    }
}
