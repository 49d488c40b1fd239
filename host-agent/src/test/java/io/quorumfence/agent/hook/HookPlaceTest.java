package io.quorumfence.agent.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.fencing.local.Natives;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real program at places where libvirt would find it. */
class HookPlaceTest {
    private static final Path PROGRAM = Natives.program("qf-hook");

    @TempDir
    private Path dir;

    private Path hook;
    private Path daemon;

    @BeforeEach
    void asThePackageLeavesIt() throws IOException {
        hook = Files.createDirectories(dir.resolve("qemu.d")).resolve("quorumfence");
        Files.copy(PROGRAM, hook);
        daemon = Files.writeString(
                dir.resolve("libvirtd.pid"), ProcessHandle.current().pid() + "\n");
        Files.setLastModifiedTime(daemon, FileTime.from(Instant.now().plusSeconds(60)));
        Files.writeString(dir.resolve("mode"), "# a comment\nmode=enforce\n");
    }

    private HookPlace.Found look() {
        return new HookPlace(dir, List.of(dir.resolve("none.pid"), daemon), PROGRAM, dir.resolve("mode")).look();
    }

    @Test
    void enforcesWhenLibvirtCallsItAndItsFileSaysSo() throws IOException {
        assertThat(look()).isEqualTo(new HookPlace.Found(HookMode.ENFORCE, List.of(hook), Optional.empty()));
        assertThat(look().enforces()).isTrue();

        Files.writeString(dir.resolve("mode"), "mode=warn\n");
        assertThat(look().enforces()).isFalse();

        Files.delete(dir.resolve("mode"));
        assertThat(look().mode()).isEqualTo(HookMode.OFF);
    }

    @Test
    void aHookThatLibvirtDoesNotCallEnforcesNothing() throws IOException {
        Files.delete(hook);
        Files.writeString(dir.resolve("qemu"), "#!/bin/sh\n").toFile().setExecutable(true);

        assertThat(look().trouble()).get().asString().contains("no Quorumfence hook");
        assertThat(look().enforces()).isFalse();
    }

    @Test
    void libvirtFindsAHookOnlyWhenItStarts() throws IOException {
        Files.setLastModifiedTime(daemon, FileTime.from(Instant.now().minusSeconds(60)));
        assertThat(look().trouble()).get().asString().contains("restart it");

        Files.writeString(daemon, "999999999\n");
        Files.setLastModifiedTime(daemon, FileTime.from(Instant.now().minusSeconds(60)));
        assertThat(look().enforces())
                .as("it is not running: its next start finds the hook")
                .isTrue();
    }

    @Test
    void aRestartOfLibvirtHelpsWhateverTheClockSays() throws IOException {
        Files.setLastModifiedTime(daemon, FileTime.fromMillis(10_000));
        assertThat(look().enforces()).isFalse();
        assertThat(look().enforces()).isFalse();

        Files.setLastModifiedTime(daemon, FileTime.fromMillis(5_000));
        assertThat(look().enforces()).isTrue();
    }

    @Test
    void aBootWithAClockFarBehindKeepsTheHookInForce() throws IOException {
        assertThat(look().enforces()).isTrue();
        Files.setLastModifiedTime(daemon, FileTime.fromMillis(5_000));
        assertThat(look().enforces()).isTrue();
    }

    @Test
    void aDateInTheFutureOnTheHookChangesNothing() throws IOException {
        Files.setLastModifiedTime(hook, FileTime.from(Instant.now().plusSeconds(8 * 3600)));
        assertThat(look().enforces()).isTrue();
    }

    @Test
    void thePackagesNoteOverrulesTheDates() throws Exception {
        String line = Files.readAllLines(Path.of("../packaging/agent/postinst")).stream()
                .filter(one -> one.contains("hook-installed"))
                .findFirst()
                .orElseThrow()
                .replace("/var/lib/quorumfence", dir.toString());
        String script = "hook=$0 daemon=$1; " + line;
        assertThat(new ProcessBuilder("sh", "-c", script, hook.toString(), daemon.toString())
                        .start()
                        .waitFor())
                .isZero();

        assertThat(look().trouble()).get().asString().contains("restart it");
    }

    @Test
    void oneThatWasInstalledByHandBesideItIsNoticed() throws IOException {
        Files.copy(PROGRAM, dir.resolve("qemu"));

        assertThat(look().trouble()).get().asString().contains("2 times");
    }

    @ParameterizedTest
    @CsvSource({"qemu.d, no Quorumfence hook", "sbin, no Quorumfence hook", "state, does not see", "other, ''"})
    void judgesByTheFilesThatADaemonInAContainerSees(String hidden, String trouble) throws Exception {
        Path program =
                Files.move(hook, Files.createDirectory(dir.resolve("sbin")).resolve("qf-hook"));
        Files.createSymbolicLink(hook, program);
        Path mode = Files.move(
                dir.resolve("mode"), Files.createDirectory(dir.resolve("state")).resolve("mode"));
        Files.createSymbolicLink(dir.resolve("mode"), mode);
        String over = Files.createDirectories(dir.resolve(hidden)).toString();
        Process container = new ProcessBuilder(
                        "unshare", "-m", "sh", "-c", "mount -t tmpfs none $0 && echo && exec cat", over)
                .start();
        try {
            assumeTrue(container.getInputStream().read() > 0, "skipped: a mount namespace needs root");
            Files.writeString(daemon, container.pid() + "\n");
            assertThat(look().trouble().orElse("")).contains(trouble);
            assertThat(look().enforces()).isEqualTo(trouble.isEmpty());
        } finally {
            container.destroyForcibly().waitFor();
        }
    }

    @Test
    void theCoreHearsOfEachChangeOnce() throws IOException {
        List<Observation> told = new ArrayList<>();
        HookWatch watch = new HookWatch(new HookPlace(dir, List.of(daemon), PROGRAM, dir.resolve("mode")), told::add);
        watch.check();
        Files.delete(hook);
        watch.check();
        watch.check();
        Files.copy(PROGRAM, hook);
        watch.check();
        assertThat(told)
                .containsExactly(
                        new LocalObservation.HookChecked("libvirt has no Quorumfence hook below " + dir),
                        new LocalObservation.HookChecked(""));
    }
}
