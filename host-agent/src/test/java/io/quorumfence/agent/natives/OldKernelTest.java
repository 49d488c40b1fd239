package io.quorumfence.agent.natives;

import static io.quorumfence.agent.natives.WorkerClient.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.natives.FenceHost.Answer;
import io.quorumfence.agent.natives.WorkerClient.Step;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The native programs while the kernel fails its newer system calls with ENOSYS. */
@Timeout(60)
class OldKernelTest {
    private static final String LINUX_5_1 = "pidfd_open pidfd_getfd close_range";
    private static final String LINUX_4_19 = LINUX_5_1 + " pidfd_send_signal";
    private static final int NOT_MOUNTED = 1001;

    @TempDir
    private static Path library;

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    private final String vm = FenceHost.newVm();

    @BeforeAll
    static void compile() throws Exception {
        NativePrograms.compile("oldkernel.c", library.resolve("oldkernel.so"), "-shared", "-fPIC");
    }

    @Test
    void theHelperNamesTheCallsThatHaveNoFullFallback() throws Exception {
        List<String> probe = List.of(NativePrograms.path("qf-fence-helper"), "--kernel");

        assertThat(Litter.end(start("close_range", probe, "")).out()).isEmpty();
        assertThat(Litter.end(start(LINUX_5_1, probe, "")).out()).isEqualTo("pidfd_getfd\n");
        assertThat(Litter.end(start(LINUX_4_19 + " statx", probe, "")).out())
                .isEqualTo("statx\npidfd_send_signal\npidfd_getfd\n");
    }

    @Test
    void theHelperKillsAVmWhoseFirstThreadHasEndedAndNoOther() throws Exception {
        FenceHost host = new FenceHost(litter, dir);
        Process qemu = host.vm("-uuid", vm, "--leader-ends");
        Process other = host.vm("-uuid", FenceHost.newVm());
        Litter.await("its leader has ended", () -> Litter.state(qemu.pid()).equals("Z"));

        assertThat(fence(host, LINUX_5_1).verdict()).isEqualTo("confirmedDead");
        assertThat(qemu.waitFor()).isEqualTo(137);
        assertThat(other.isAlive()).isTrue();
    }

    @Test
    void theHelperNeverKillsByNumber() throws Exception {
        FenceHost host = new FenceHost(litter, dir);
        Process qemu = host.vm("-uuid", vm);

        assertThat(fence(host, LINUX_4_19).verdict()).isEqualTo("stillAlive");
        assertThat(qemu.isAlive()).isTrue();
    }

    @Test
    void theHelperWaitsForLateWrites() throws Exception {
        FenceHost host = new FenceHost(litter, dir);
        StuckStorage storage = new StuckStorage(litter, dir);
        Process qemu = host.vm("-uuid", vm, "--disk", storage.file().toString(), "--name", "open");
        Litter.await("it has opened its disk", () -> FenceHost.comm(qemu.pid()).equals("open"));
        storage.withholdReads();

        assertThat(fence(host, LINUX_5_1).reason()).isEqualTo("late-writes");
        assertThat(qemu.waitFor()).isEqualTo(137);
        storage.release();
        assertThat(fence(host, LINUX_5_1).verdict()).isEqualTo("confirmedDead");
    }

    @Test
    void theHookAwaitsItsWorker() throws Exception {
        Path conf = Files.writeString(
                dir.resolve("conf"), "mode=enforce\nsocket=" + dir + "/none\nrun=" + dir + "\ndeadline-ms=15000\n");
        String hook = NativePrograms.path("qf-hook");
        litter.run(hook, "--conf", conf.toString(), "--let", vm, "--for", "60", "--why", "test");
        List<String> call = List.of(hook, "--conf", conf.toString(), "v1", "start", "begin", "-");

        Litter.Result answer = Litter.end(start(LINUX_4_19, call, "<domain><uuid>" + vm + "</uuid></domain>"));

        assertThat(answer.code()).as(answer.err()).isZero();
    }

    @Test
    void aWorkerWritesOnlyThroughTheRootOfItsMount() throws Exception {
        Facility.NAMESPACES.require();
        Path source = dir.resolve("source");
        Files.createDirectories(source.resolve("below"));
        Path hidden = Files.write(source.resolve("below/storage"), new byte[BLOCK]);
        Path mount = Files.createDirectory(dir.resolve("a \\101 mount"));
        Path file = mount.resolve("below/storage");
        litter.run("mount", "--bind", source.toString(), mount.toString());
        litter.later(() -> litter.run("umount", "--lazy", mount.toString()));

        assertThat(write(mount, hidden)).as("past the mount").isEqualTo(NOT_MOUNTED);
        assertThat(write(mount.resolve("below"), file)).as("below its root").isEqualTo(NOT_MOUNTED);
        assertThat(write(source, hidden)).as("no mount").isEqualTo(NOT_MOUNTED);
        assertThat(Files.readAllBytes(file)).containsOnly(0);
        assertThat(write(mount, file)).isZero();
        assertThat(Files.readAllBytes(file)).containsOnly('A');
    }

    private int write(Path mount, Path file) throws Exception {
        Path lock = Files.createTempFile(dir, "lane", ".lock");
        List<String> worker = List.of(
                NativePrograms.path("qf-lane"), "--storage=s1", "--path=" + file, "--mount=" + mount, "--lock=" + lock);
        return new WorkerClient(litter.start(on(LINUX_4_19, worker)))
                .ask(1, Step.write(0, 'A', BLOCK))
                .error();
    }

    private Answer fence(FenceHost host, String lacks) throws Exception {
        return FenceHost.answer(
                start(lacks, host.command("--late", "fuse"), FenceHost.line(FenceHost.COUNTER, vm) + "\n"));
    }

    private Process start(String lacks, List<String> command, String input) throws IOException {
        Process process = litter.start(on(lacks, command));
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        return process;
    }

    private static ProcessBuilder on(String lacks, List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("LD_PRELOAD", library.resolve("oldkernel.so").toString());
        builder.environment().put("LACKS", lacks);
        return builder;
    }
}
