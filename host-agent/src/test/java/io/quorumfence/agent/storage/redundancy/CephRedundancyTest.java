package io.quorumfence.agent.storage.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.model.Redundancy;
import io.quorumfence.testkit.Nightly;
import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a real Ceph on loopback, in which osd.N and mon.mN stand for the host N. */
@Nightly
class CephRedundancyTest {
    @TempDir
    private Path home;

    private @Nullable Process cluster;

    @AfterEach
    void stopCeph() throws InterruptedException {
        if (cluster != null) {
            List<ProcessHandle> daemons = cluster.descendants().toList();
            cluster.destroyForcibly().waitFor();
            daemons.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    @Timeout(300)
    void followsTheClusterThroughTheRebootOfOneHost() throws Exception {
        startCeph();
        List<String> second = found("osd.1", "mon.m1");
        assertThat(second).containsExactly("mon.m1", "osd.1");
        assertThatThrownBy(() -> login().ask(second)).hasMessageContaining("give the host that user's key");
        admin("ceph", "auth", "get-or-create", "client.quorumfence", "mon", "allow r", "-o", home + "/own.keyring");
        admin("rados", "-p", "vms", "put", "first", home + "/ceph.conf");
        assertThatThrownBy(() -> login().ask(second)).hasMessageContaining("add mon 'allow r' and mgr 'allow r'");
        admin("ceph", "auth", "caps", "client.quorumfence", "mon", "allow r", "mgr", "allow r");
        CephRedundancy ceph = login();
        assertThat(await(ceph, second, answer -> !isNeeded(answer))).isEqualTo(Redundancy.of("Ceph", 1, "", null));

        stop("osd.0");
        assertThat(await(ceph, second, CephRedundancyTest::isNeeded).why())
                .matches("\\d+ placement groups would stop serving");
        admin("rados", "-p", "vms", "bench", "2", "write", "-b", "4096", "--max-objects", "30", "--no-cleanup");
        admin("ceph", "osd", "set", "norecover");
        Files.createFile(home.resolve("again"));
        assertThat(await(ceph, second, answer -> answer.resync() != null)).matches(CephRedundancyTest::isNeeded);
        admin("ceph", "osd", "unset", "norecover");
        await(ceph, second, answer -> !isNeeded(answer) && answer.resync() == null);

        List<String> server = found("mds.fs.h0");
        assertThat(server).containsExactly("mds.fs.h0");
        admin("ceph", "osd", "pool", "create", "meta", "1");
        admin("ceph", "fs", "new", "fs", "meta", "vms", "--force");
        await(ceph, server, answer -> !isNeeded(answer));
        stop("mds.fs.h1");
        assertThat(await(ceph, server, answer -> answer.why().contains("standby"))
                        .why())
                .startsWith("CephFS needs its metadata server: ");

        stop("mon.m2");
        assertThat(await(ceph, second, CephRedundancyTest::isNeeded).why())
                .isEqualTo("its monitors would lose their quorum, which has 2 of 3");
        assertThat(ceph.ask(List.of("osd.2"))).contains(Redundancy.of("Ceph", 1, "", null));
    }

    private static boolean isNeeded(Redundancy answer) {
        return Integer.valueOf(0).equals(answer.spare());
    }

    private static Redundancy await(CephRedundancy ceph, List<String> daemons, Predicate<Redundancy> wanted)
            throws InterruptedException {
        Object last = "";
        for (int attempt = 0; attempt < 60; attempt++, Thread.sleep(1_000)) {
            try {
                Redundancy answer = ceph.ask(daemons).orElseThrow();
                if (wanted.test(answer)) {
                    return answer;
                }
                last = answer;
            } catch (IOException duringAnElection) {
                last = duringAnElection;
            }
        }
        throw new AssertionError("the last answer was " + last);
    }

    private CephRedundancy login() {
        return new CephRedundancy(
                new CephRedundancy.Login(home + "/ceph.conf", "quorumfence", Optional.of(home + "/own.keyring")));
    }

    private List<String> found(String... daemons) throws IOException {
        Path root = home.resolve("host-" + daemons[0]);
        Files.createDirectories(root.resolve("etc/ceph"));
        for (String name : daemons) {
            Path process = Path.of("proc", pid(name));
            Files.createDirectories(root.resolve("proc"));
            Files.createSymbolicLink(root.resolve(process), Path.of("/").resolve(process));
        }
        return new CephDaemons(root).find();
    }

    private String pid(String daemon) throws IOException {
        return Files.readString(home.resolve(daemon + ".pid")).strip();
    }

    private void stop(String daemon) throws IOException {
        ProcessHandle.of(Long.parseLong(pid(daemon))).orElseThrow().destroy();
    }

    private void admin(String program, String... words) {
        List<String> command = new ArrayList<>(List.of(program, "--conf", home + "/ceph.conf"));
        command.addAll(List.of(words));
        ProgramRun run = ProgramRun.of(command, "", Duration.ofMinutes(1));
        assertThat(run.code()).as(run.complaint()).isZero();
    }

    private void startCeph() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ceph-mgr")), "skipped: ceph-mgr is not installed");
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ceph-mds")), "skipped: ceph-mds is not installed");
        Path script = Path.of("src/test/resources/ceph/three-hosts.sh").toAbsolutePath();
        ProcessBuilder builder = new ProcessBuilder(
                "bash", script.toString(), "" + Ports.reserve(), "" + Ports.reserve(), "" + Ports.reserve());
        Path log = home.resolve("start.log");
        cluster = builder.directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (!Files.exists(home.resolve("ready"))) {
            assertThat(cluster.waitFor(100, TimeUnit.MILLISECONDS))
                    .as(Files.readString(log))
                    .isFalse();
        }
    }
}
