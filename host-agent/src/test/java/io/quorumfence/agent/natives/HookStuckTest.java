package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.RetriedTest;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The hook's worker hangs in the kernel, where no signal ends it. Libvirt waits with the VM locked. */
@Timeout(60)
class HookStuckTest {
    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    @RetriedTest(reason = "the test must find the worker within the hook's 1 s")
    void aWorkerThatNothingEndsDoesNotHoldLibvirtUp() throws Exception {
        String vm = UUID.randomUUID().toString();
        StuckStorage storage = new StuckStorage(litter, dir);
        Path glass = Files.createDirectory(dir.resolve("hook-let")).resolve(vm);
        Files.createFile(glass);
        assertThat(litter.run("mount", "--bind", storage.file().toString(), glass.toString())
                        .code())
                .isZero();
        litter.later(() -> litter.run("umount", "--lazy", glass.toString()));
        storage.withholdReads();
        Path conf = Files.writeString(
                dir.resolve("conf"), "mode=enforce\nsocket=" + dir + "/none\nrun=" + dir + "\ndeadline-ms=1000\n");

        // Like libvirt, cat reads to the end of what the hook and all that it started can write to.
        Process libvirt = litter.start(
                "bash",
                "-c",
                "set -o pipefail; \"$@\" 2>&1 | cat",
                "bash",
                NativePrograms.path("qf-hook"),
                "--conf",
                conf.toString(),
                "v1",
                "start",
                "begin",
                "-");
        try (OutputStream xml = libvirt.getOutputStream()) {
            xml.write(("<domain><uuid>" + vm + "</uuid></domain>").getBytes());
        }
        Litter.await("a worker looks for the VM", () -> worker(libvirt).isPresent());
        long worker = worker(libvirt).orElseThrow().pid();

        Litter.await("libvirt has its answer", () -> !libvirt.isAlive());

        Litter.Result answer = Litter.end(libvirt);
        assertThat(answer.code()).isEqualTo(1);
        assertThat(answer.out()).contains("no-answer: the deadline has passed");
        Litter.await(
                "it was killed, and is still there", () -> Litter.state(worker).equals("D"));
    }

    private static Optional<ProcessHandle> worker(Process libvirt) {
        return libvirt.children().flatMap(ProcessHandle::children).findFirst();
    }
}
