package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand.FreezeVms;
import io.quorumfence.model.observation.EffectObservation.FreezeFinished;
import io.quorumfence.model.observation.EffectObservation.FreezeRefused;
import io.quorumfence.model.observation.EffectObservation.ResumeFinished;
import io.quorumfence.model.observation.LocalObservation.FreezeChecked;
import io.quorumfence.model.observation.LocalObservation.FreezeFound;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A script stands in for qf-freeze, which must never run outside a sandbox. */
@Timeout(60)
class VmFreezerTest {
    private static final String VM = "00000000-0000-4000-8000-000000000001";

    private final BlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
    private final Path run;

    VmFreezerTest(@TempDir Path run) {
        this.run = run;
    }

    @Test
    void freezesAndResumesInOrder() throws Exception {
        try (VmFreezer freezer = freezer("echo \"$*\" >>\"$0.calls\"; echo ok")) {
            freezer.freeze(new FreezeVms(0, Set.of(VmId.of(VM))));
            freezer.resume();

            assertThat(List.of(seen.take(), seen.take()))
                    .containsExactly(new FreezeFinished(true, ""), new ResumeFinished(true, ""));
            String options = " --scope container --run " + run + " --port 7000";
            assertThat(Files.readAllLines(run.resolve("script.calls")))
                    .containsExactly("freeze" + options + " --ignore " + VM, "resume" + options);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "echo packets wait; exit 69, packets wait",
        "exit 0, qf-freeze gave no answer: exit code 0",
        "kill -9 $$, qf-freeze gave no answer: exit code 137"
    })
    void anythingButOkIsAFailure(String script, String detail) throws Exception {
        try (VmFreezer freezer = freezer(": >\"${0%/*}/frozen\"; " + script)) {
            freezer.freeze(new FreezeVms(0, Set.of()));
            freezer.resume();

            assertThat(List.of(seen.take(), seen.take()))
                    .containsExactly(new FreezeFinished(false, detail), new ResumeFinished(false, detail));
        }
    }

    @Test
    void aFailureWithoutTheMarkerIsARefusal() throws Exception {
        try (VmFreezer freezer = freezer("echo DRBD; exit 69")) {
            freezer.freeze(new FreezeVms(0, Set.of()));
            assertThat(seen.take()).isEqualTo(new FreezeRefused("DRBD"));
        }
    }

    @Test
    void reportsAnObstacleOnlyWhenItChanges() throws Exception {
        Queue<String> obstacles = new ArrayDeque<>(List.of("DRBD", "DRBD"));
        try (VmFreezer freezer = freezer("");
                var unused = freezer.watch(() -> Optional.ofNullable(obstacles.poll()), Duration.ofMillis(1))) {
            assertThat(List.of(seen.take(), seen.take()))
                    .containsExactly(new FreezeChecked("DRBD"), new FreezeChecked(""));
        }
    }

    @Test
    void reportsTheMarkerOfAnEarlierAgent() throws IOException {
        try (VmFreezer freezer = freezer("")) {
            freezer.reportEarlierFreeze();
            assertThat(seen).isEmpty();

            Files.createFile(run.resolve("frozen"));
            freezer.reportEarlierFreeze();
            assertThat(seen).containsExactly(new FreezeFound());
        }
    }

    private VmFreezer freezer(String script) throws IOException {
        Path program = Files.writeString(run.resolve("script"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return new VmFreezer(new FreezeProgram(program, run, WatchdogKind.FIFO_LAB, 7000), seen::add);
    }
}
