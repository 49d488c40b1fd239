package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.testkit.Nightly;
import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a real Ceph on loopback. {@code rbd bench} stands for the old qemu. */
@Nightly
@Timeout(300)
class RbdLockTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long IN_TIME = Long.MAX_VALUE / 2;

    @TempDir
    private Path home;

    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void findPrograms() {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
    }

    @AfterEach
    void stop() throws InterruptedException {
        System.clearProperty("qf.native");
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void evictsOnlyAHolderThatIsDeadAndBlocklisted() throws Exception {
        startCeph();
        String key = Files.readString(home.resolve("libvirt.key"));
        RbdLock lock = image("a");
        assertThat(lock.testWith(key)).isEqualTo(RbdLock.Right.ALLOWED);
        assertThat(admin("ceph", "osd", "blocklist", "ls"))
                .as("the test changes nothing")
                .isBlank();

        Process holder = start(new ProcessBuilder(
                words("rbd", "bench", "--io-type", "write", "--io-threads", "1", "--io-total", "1G", "a")));
        while (!isLocked()) {
            assertThat(holder.waitFor(100, TimeUnit.MILLISECONDS)).isFalse();
        }
        lock.evictDeadHolder(key, IN_TIME, true, () -> {});
        assertThat(isLocked() && holder.isAlive()).as("a holder that answers").isTrue();

        holder.destroyForcibly().waitFor();
        lock.evictDeadHolder(key, IN_TIME, false, () -> {});
        assertThat(isLocked())
                .as("a holder that may be the new qemu of this host")
                .isTrue();
        lock.evictDeadHolder(key, System.nanoTime(), true, () -> {});
        assertThat(isLocked()).as("a holder that was found too late").isTrue();

        lock.evictHolderAt(Set.of("127.0.0.11", "::1"), key, IN_TIME, () -> {});
        assertThat(isLocked())
                .as("a silent holder on a host that is not fenced")
                .isTrue();

        admin("ceph", "auth", "caps", "client.libvirt", "mon", "allow r", "osd", "allow rwx pool=rbd");
        assertThat(lock.testWith(key)).isEqualTo(RbdLock.Right.DENIED);
        admin("rbd", "create", "--image-feature", "layering", "--size", "1M", "plain");
        assertThat(image("plain").testWith(key)).isEqualTo(RbdLock.Right.NOT_NEEDED);
        lock.evictDeadHolder(key, IN_TIME, true, () -> {});
        assertThat(isLocked()).as("a holder that is not blocklisted").isTrue();

        String advice = lock.remedy().replaceAll("^run |, adding.*", "");
        assertThat(ProgramRun.of(List.of("sh", "-c", advice + " --conf \"$0\"", home + "/ceph.conf"), "", LIMIT)
                        .code())
                .isZero();
        lock.evictHolderAt(Set.of("127.0.0.11", "127.0.0.1"), key, IN_TIME, () -> {});
        assertThat(isLocked()).isFalse();
        assertThat(admin("ceph", "osd", "blocklist", "ls"))
                .contains("127.0.0.1:0/")
                .doesNotContain(":0/0 ");
    }

    private RbdLock image(String name) {
        return new RbdLock("rbd/" + name, new DiskSource.Ceph(List.of(), home + "/client.conf", "libvirt", "", ""));
    }

    private boolean isLocked() {
        return admin("rbd", "lock", "ls", "a").contains("auto ");
    }

    private List<String> words(String program, String... words) {
        return Stream.concat(Stream.of(program, "--conf", home + "/ceph.conf"), Stream.of(words))
                .toList();
    }

    private String admin(String program, String... words) {
        ProgramRun run = ProgramRun.of(words(program, words), "", LIMIT);
        assertThat(run.code()).as(run.complaint()).isZero();
        return run.out();
    }

    private Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()))
                .start();
        started.add(0, process);
        return process;
    }

    private void startCeph() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ceph-osd")), "skipped: ceph-osd is not installed");
        int port = Ports.reserve();
        Path disk = Files.createFile(home.resolve("a.raw"));
        ProcessBuilder builder = new ProcessBuilder(
                "bash", "../it-tests/src/main/lab/ceph.sh", home.toString(), "127.0.0.1", "" + port, disk.toString());
        builder.environment().put("QF_RBD_LOCKS", "yes");
        Process cluster = start(builder);
        while (!Files.exists(home.resolve("ready"))) {
            assertThat(cluster.waitFor(100, TimeUnit.MILLISECONDS))
                    .as(Files.readString(home.resolve("log")))
                    .isFalse();
        }
    }
}
