package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.StoreBarrier;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Root's word to the real hook ends when somebody is told that the VM is not here: it may run elsewhere then. */
@Timeout(60)
class HookGlassTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-00000000abcf");
    private static final String XML = "<domain type='qemu'><name>v1</name>\n<uuid>" + VM + "</uuid></domain>\n";

    @TempDir(factory = InMemoryTempDir.class)
    private Path run;

    /** No agent answers, so the hook refuses whatever root has not let pass. */
    @BeforeEach
    void enforces() throws IOException, InterruptedException {
        Files.writeString(
                run.resolve("hook"),
                "mode=enforce\nsocket=" + run.resolve("none") + "\nrun=" + run + "\ndeadline-ms=15000\n");
        assertThat(start()).isEqualTo(1);
        assertThat(hook("", "--let", VM.toString(), "--for", "600", "--why", "h2 burnt down"))
                .isZero();
    }

    private int hook(String input, String... words) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("qf-hook", "--conf", run.resolve("hook").toString()));
        command.addAll(Arrays.asList(words));
        return run(command, input);
    }

    private int start() throws IOException, InterruptedException {
        return hook(XML, "v1", "start", "begin", "-");
    }

    private static int run(List<String> words, String input) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(words);
        command.set(0, Natives.program(words.get(0)).toString());
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        return process.waitFor();
    }

    @Test
    void itStandsWhileNobodyWasTold() throws Exception {
        assertThat(start()).isZero();
    }

    /** Libvirt stops a running VM whose reconnect fails. */
    @Test
    void aVmMayHaveTheNameOfTheOption() throws Exception {
        assertThat(hook("", "--let", "reconnect", "begin", "-")).isZero();
        assertThat(hook(XML, "--let", "start", "begin", "-")).isZero();
        assertThat(hook("", "--let", VM.toString(), "--for", "60"))
                .as("a word without its reason")
                .isEqualTo(64);
    }

    @Test
    void theHostsOwnWordThatTheVmIsNotHereEndsIt() throws Exception {
        BlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
        try (TmpfsState state = TmpfsState.open(run, UUID.randomUUID(), seen::add)) {
            state.storeBarrier(new StoreBarrier(VM));
            assertThat(Await.<Observation>next(seen)).isEqualTo(new BarrierStored(VM, true));
        }

        assertThat(start()).isEqualTo(1);
    }

    /** Its siblings take a latched host's VMs for gone, also when no agent is left there to answer the hook. */
    @Test
    void theEndOfTheHostsIncarnationEndsIt() throws Exception {
        Path used = Files.writeString(run.resolve("hook-let").resolve(VM + ".used"), "told later\n");
        try (TmpfsState state = TmpfsState.open(run, UUID.randomUUID(), seen -> {})) {
            state.endGlass();
            Await.until("ended", () -> Files.notExists(run.resolve("hook-let").resolve(VM.toString())));
        }

        assertThat(start()).isEqualTo(1);
        assertThat(used).exists();
    }

    @Test
    void aSiblingsShellEndsItThoughTheWallClockWasSetBackSince() throws Exception {
        Files.setLastModifiedTime(
                run.resolve("hook-let").resolve(VM.toString()),
                FileTime.from(Instant.now().plusSeconds(3_600)));
        String boot =
                Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        Files.writeString(run.resolve("incarnation"), "boot=" + boot + "\ncounter=7\njoined=true\n");

        assertThat(run(
                        List.of("qf-fence-helper", "--run", run.toString(), "--virsh", "/bin/false"),
                        "fence v1 boot=" + boot + " counter=7 token=3 vms=" + VM + "\n"))
                .isZero();

        assertThat(run.resolve("barrier")).hasContent("token=3");
        assertThat(start()).isEqualTo(1);
    }
}
