package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.natives.FenceHost.Answer;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.RetriedTest;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** VMs that can be killed while their last writes are on their way (decision 0193). FUSE stands in for NFS. */
@Timeout(60)
@Extended
class FenceHelperLateTest {
    private static final String[] FUSE_COUNTS = {"--late", "fuse"};

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path programs;

    private FenceHost host;
    private StuckStorage storage;
    private Process qemu;
    private final String vm = FenceHost.newVm();

    @BeforeEach
    void prepare() throws Exception {
        host = new FenceHost(litter, programs);
        storage = new StuckStorage(litter, programs);
        qemu = host.vm("-uuid", vm, "--disk", storage.file().toString());
        Litter.await("it has opened its disk", () -> hasOpen(qemu.pid(), storage.file()));
    }

    @RetriedTest(reason = "measures the helper's fixed deadlines")
    void aVmIsNotGoneBeforeAReadOfItsDiskHasComeBack() throws Exception {
        storage.withholdReads();
        Answer first = host.fence(vm, FUSE_COUNTS);
        assertThat(qemu.waitFor()).as("killed").isEqualTo(137);
        assertThat(first.verdict()).isEqualTo("stillAlive");
        assertThat(first.reason()).isEqualTo("late-writes");
        assertThat(first.verdict(vm)).isEqualTo("stillAlive");
        assertThat(first.vm(vm).get("pid").longValue()).isEqualTo(qemu.pid());
        assertThat(first.millis()).isLessThan(4_000);

        Answer second = inAWorldOfItsOwn("all");
        assertThat(second.verdict()).as("no process is left to tell of it").isEqualTo("stillAlive");
        assertThat(second.verdict(vm)).isEqualTo("stillAlive");
        assertThat(inAWorldOfItsOwn("all keep=" + vm).verdict()).isEqualTo("confirmedDead");
        assertThat(host.fence(FenceHost.newVm()).verdict()).as("another VM").isEqualTo("confirmedDead");
        assertThat(notes()).hasSize(1);

        storage.release();
        assertThat(host.fence(vm).verdict()).isEqualTo("confirmedDead");
        assertThat(notes()).isEmpty();
    }

    @RetriedTest(reason = "measures the helper's fixed deadlines")
    void aStorageThatAnswersCostsTheFlightTimeOfAWrite() throws Exception {
        Answer answer = host.fence(vm, FUSE_COUNTS);
        assertThat(answer.verdict()).isEqualTo("confirmedDead");
        assertThat(answer.detail(vm)).isEqualTo("killed");
        assertThat(answer.millis()).isBetween(1_000L, 4_000L);
        assertThat(notes()).isEmpty();
    }

    @Test
    void aProcessThatCannotDieYetIsFollowedToItsEnd() throws Exception {
        storage.withhold();
        Answer first = host.fence(vm, FUSE_COUNTS);
        assertThat(first.reason()).as("its close hangs").isEqualTo("still-alive");
        assertThat(notes()).hasSize(1);
        storage.release();
        Litter.await("read, after it has ended", () -> notes().isEmpty());
        assertThat(host.fence(vm, FUSE_COUNTS).verdict()).isEqualTo("confirmedDead");
    }

    @Test
    void nothingChangesWhereWritesCannotOutliveAProcess() throws Exception {
        storage.withholdReads();
        Answer answer = host.fence(vm);
        assertThat(answer.verdict()).isEqualTo("confirmedDead");
        assertThat(host.run().resolve("late")).doesNotExist();
    }

    @Test
    void aCachedDiskOnASharedFileSystemIsFlushed() throws Exception {
        String other = FenceHost.newVm();
        Process cached = host.vm("-uuid", other, "--cached", storage.file().toString());
        Litter.await("it has opened its disk", () -> hasOpen(cached.pid(), storage.file()));
        assertThat(host.fence(other).verdict()).isEqualTo("confirmedDead");
        assertThat(host.run().resolve("late")).isEmptyDirectory();
    }

    /** Every UEFI guest has such a file, and no other host reads it. */
    @Test
    void aCachedLocalFileIsNotWaitedFor(@TempDir(factory = OnADisk.class) Path local) throws Exception {
        Path variables = Files.createFile(local.resolve("vars"));
        String other = FenceHost.newVm();
        Process cached = host.vm("-uuid", other, "--cached", variables.toString());
        Litter.await("it has opened its file", () -> hasOpen(cached.pid(), variables));
        assertThat(host.fence(other).verdict()).isEqualTo("confirmedDead");
        assertThat(host.run().resolve("late")).doesNotExist();
    }

    @Test
    void followsOnlyTheProcessThatWasNamed() throws Exception {
        assertThat(host.refused("", "--follow", vm).code()).isEqualTo(64);
        assertThat(host.refused("", "--follow").code()).isEqualTo(64);
        String earlier = vm + "." + qemu.pid() + ".1";
        assertThat(host.refused("", "--follow", earlier, note(vm, qemu)).code()).isZero();
        Path followed = host.run().resolve("late").resolve(note(vm, qemu) + ".cached");
        Litter.await("it is followed", () -> notes().equals(List.of(followed)));
        qemu.destroyForcibly();
        Litter.await("the follower has ended", () -> notes().isEmpty());
    }

    @Test
    void anIoUringOutlivesItsProcessOnAnyStorage() throws Exception {
        String other = FenceHost.newVm();
        String disk = storage.file().toString();
        Process ring =
                host.vm("-uuid", other, "-blockdev", "{\"driver\":\"file\",\"aio\":\"io_uring\"}", "--disk", disk);
        Litter.await("it has opened its disk", () -> hasOpen(ring.pid(), storage.file()));
        storage.withholdReads();
        assertThat(host.fence(other).reason()).isEqualTo("late-writes");
        storage.release();
        Litter.await("the reads have come back", () -> notes().isEmpty());
    }

    @Test
    void killsNothingThatItCouldNotRemember() throws Exception {
        Files.createFile(host.run().resolve("late"));
        Answer answer = host.fence(vm, FUSE_COUNTS);
        assertThat(answer.verdict()).isEqualTo("ambiguous");
        assertThat(answer.reason()).isEqualTo("late-unknown");
        assertThat(qemu.isAlive()).isTrue();
    }

    /** The kernel drops a large folio as a whole or not at all; one write of this size makes some, where they exist. */
    @RetriedTest(reason = "a real disk must answer within the helper's 4 s")
    void theCacheDoesNotAnswerForTheStorage(@TempDir(factory = OnADisk.class) Path real) throws Exception {
        Path disk = Files.write(real.resolve("disk"), new byte[StuckStorage.SIZE]);
        String other = FenceHost.newVm();
        Process ring = host.vm("-uuid", other, "-blockdev", "{\"aio\":\"io_uring\"}", "--disk", disk.toString());
        Litter.await("it has opened its disk", () -> hasOpen(ring.pid(), disk));
        assertThat(isCached(disk)).isTrue();
        assertThat(host.fence(other).verdict()).isEqualTo("confirmedDead");
        assertThat(isCached(disk)).isFalse();
    }

    /** Temporary files may lie in memory, which drops nothing. */
    static final class OnADisk implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "disk");
        }
    }

    private static boolean isCached(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()).isLoaded();
        }
    }

    /** Linux before 6.9 says of a process that is exiting what it says of a descriptor that was closed. */
    @Test
    void aReaderThatComesTooLateProvesNothing() throws Exception {
        Answer answer = onAnotherKernel("GETFD_ERRNO=9 GETFD_LATE=1", vm);
        assertThat(qemu.waitFor()).as("killed").isEqualTo(137);
        assertThat(answer.reason()).isEqualTo("late-writes");
        assertThat(answer.detail(vm)).endsWith("(errno 3)");
        assertThat(notes()).hasSize(1);
    }

    /** kernel.yama.ptrace_scope=3. */
    @Test
    void opensTheDisksAnewWhereTheKernelLendsNoDescriptor() throws Exception {
        storage.withholdReads();
        assertThat(onAnotherKernel("GETFD_ERRNO=1", vm).reason()).isEqualTo("late-writes");
        storage.release();
        Litter.await("the read has come back", () -> notes().isEmpty());
    }

    /** Its helper was killed before it had begun a reader, or could begin none. */
    @Test
    void aNoteThatNobodyStandsBehindGetsAReader() throws Exception {
        Files.createFile(Files.createDirectory(host.run().resolve("late")).resolve(note(vm, qemu)));
        storage.withholdReads();
        assertThat(host.fence(vm, FUSE_COUNTS).reason()).isEqualTo("late-writes");
        storage.release();
        Litter.await("the read has come back", () -> notes().isEmpty());
    }

    @RetriedTest(reason = "the reader runs with a shortened deadline")
    void theDisksOfAVmThatNobodyStruckAreLetGo() throws Exception {
        String other = FenceHost.newVm();
        Process second = host.vm("-uuid", other, "--disk", storage.file().toString());
        Litter.await("it has opened its disk", () -> hasOpen(second.pid(), storage.file()));
        Path noNote = host.run().resolve("late").resolve(note(other, second));
        Files.createDirectories(noNote);
        assertThat(onAnotherKernel("FAST=1", vm + "," + other).reason()).isEqualTo("late-unknown");
        Litter.await("the reader has gone", () -> notes().equals(List.of(noNote)));
        assertThat(qemu.isAlive() && second.isAlive()).isTrue();
        Files.delete(noNote);
        assertThat(host.fence(vm, FUSE_COUNTS).verdict()).isEqualTo("confirmedDead");
    }

    @RetriedTest(reason = "the reader runs with a shortened deadline")
    void aNoteStaysWhileItsHelperMayStillStrike() throws Exception {
        host.fakeVirsh("sleep 5");
        storage.withholdReads();
        assertThat(onAnotherKernel("FAST=1", vm).reason()).isEqualTo("late-writes");
        storage.release();
        Litter.await("the read has come back", () -> notes().isEmpty());
    }

    @Test
    void theDisksOfAVmThatWasStruckAreKept() throws Exception {
        String other = FenceHost.newVm();
        String disk = storage.file().toString();
        storage.withhold();
        host.vm("-uuid", other, "--disk", disk, "--write", disk);
        storage.awaitHeld();
        assertThat(onAnotherKernel("FAST=1", other).detail(other)).isEqualTo("in uninterruptible sleep (D)");
        Litter.awaitElapsed(Duration.ofMillis(500));
        assertThat(notes()).hasSize(1);
        storage.release();
        Litter.await("read, after it has ended", () -> notes().isEmpty());
    }

    private static String note(String vm, Process process) {
        return vm + "." + process.pid() + "." + Litter.stat(process.pid(), 22);
    }

    /** What differs there: src/main/native/test/fakegetfd.c. */
    private Answer onAnotherKernel(String how, String vms) throws Exception {
        Path kernel = NativePrograms.compile("fakegetfd.c", programs.resolve("fakegetfd.so"), "-shared", "-fPIC");
        String helper = host.shellCommand(FUSE_COUNTS);
        return FenceHost.answer(litter.start(
                "bash",
                "-c",
                "echo '" + FenceHost.line(7, vms) + "' | " + how + " LD_PRELOAD=" + kernel + " " + helper));
    }

    /** "All" is all of this machine, and a PID namespace has no VM but what the note tells of. */
    private Answer inAWorldOfItsOwn(String vms) throws Exception {
        return FenceHost.answer(litter.start(
                "unshare",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc",
                "bash",
                "-c",
                "echo '" + FenceHost.line(7, vms) + "' | " + host.shellCommand()));
    }

    private List<Path> notes() {
        try (Stream<Path> notes = Files.list(host.run().resolve("late"))) {
            return notes.toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    private static boolean hasOpen(long pid, Path file) {
        try (Stream<Path> fds = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            for (Path fd : fds.toList()) {
                if (Files.readSymbolicLink(fd).equals(file)) {
                    return true;
                }
            }
        } catch (IOException notYet) {
            return false;
        }
        return false;
    }

    /** The file system of message queues stands in for CephFS and SMB: it is on no list. */
    @Test
    void aFileSystemThatIsNotKnownToHoldItsWritersIsWaitedFor() throws Exception {
        Path mount = Files.createDirectory(programs.resolve("unknown"));
        Process namespace = litter.start(
                "unshare", "--ipc", "sh", "-c", "mount -t mqueue qf-test $0 && echo && exec cat", mount.toString());
        assumeTrue(namespace.getInputStream().read() > 0, "skipped: this kernel has no mqueue");
        try {
            Path disk = Files.createFile(mount.resolve("disk"));
            String other = FenceHost.newVm();
            Process writer = host.vm("-uuid", other, "--cached", disk.toString());
            Litter.await("it has opened its disk", () -> hasOpen(writer.pid(), disk));
            assertThat(host.fence(other).verdict()).isEqualTo("confirmedDead");
            assertThat(host.run().resolve("late")).exists();
        } finally {
            litter.run("umount", "--lazy", mount.toString());
        }
    }
}
