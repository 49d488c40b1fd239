package io.quorumfence.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.launcher.StandInCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./qf} does on machines other than Debian 12 with its default JDK. */
class LauncherPlatformsTest {
    @TempDir
    Path directory;

    private StandInCheckout checkout;

    @BeforeEach
    void layOut() {
        checkout = new StandInCheckout(directory, Path.of("..", "qf"));
        checkout.set("CI", "false");
    }

    @ParameterizedTest
    @CsvSource({"1.8.0_402, 1", "11.0.22, 1", "17.0.15, 0", "21, 0", "25.0.1, 0"})
    void installsAJdkOnlyWhereNoneIsNewEnough(String version, int installs) throws IOException {
        Path jdk = directory.resolve("jdk");
        Files.createSymbolicLink(Files.createDirectories(jdk.resolve("bin")).resolve("javac"), Path.of("/bin/true"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        checkout.set("JAVA_HOME", jdk.toString());
        checkout.installed("default-jdk-headless openjdk-17-jdk-headless");

        assertThat(checkout.qf("status").exitCode()).isZero();
        assertThat(checkout.callsOf("apt-get")).hasSize(installs).allMatch(call -> call.contains("default-jdk"));
    }

    @Test
    void theDemoRunsOnLoopbackOnUbuntu() throws IOException {
        Files.writeString(directory.resolve("os-release"), "ID=ubuntu\nID_LIKE=debian\n");
        checkout.installed("tini");

        assertThat(checkout.qf("demo").err()).anyMatch(line -> line.contains("the lab needs Debian's packages"));
        assertThat(checkout.callsOf("apt-get")).isEmpty();
        assertThat(checkout.callsOf("java")).singleElement().asString().endsWith("[demo][--loopback]");
    }

    @Test
    void withoutTheLabTheFailoverRunsOnLoopbackButCiFails() throws IOException {
        checkout.probes("echo 'this machine gives no FUSE'; exit 77");

        Run run = checkout.qf("test");

        assertThat(run.exitCode()).isZero();
        assertThat(run.out())
                .contains("fallback: the failover runs on loopback, without real VMs (this machine gives no FUSE)");
        assertThat(checkout.callsOf("mvn")).last().asString().contains("[-Dtest=LoopbackDemoTest]");
        assertThat(checkout.callsOf("java")).isEmpty();
        checkout.set("CI", "true");
        assertThat(checkout.qf("test").exitCode()).isEqualTo(69);
    }

    @ParameterizedTest
    @ValueSource(strings = {"test", "demo"})
    void aBrokenProbeIsNoReasonToSkipTheLab(String command) throws IOException {
        checkout.probes("no-such-command");

        assertThat(checkout.qf(command).exitCode()).isNotZero();
        assertThat(checkout.callsOf("mvn")).isEmpty();
    }

    @Test
    void oneCoreRunsOneTestClassAtATime() {
        checkout.tool("nproc", "echo 1");

        checkout.qf("test");

        assertThat(checkout.callsOf("mvn")).last().asString().contains("[-T][1][-Dtest.jvms=1]");
    }

    @Test
    void aCommandFindsTheLabAndItsToken() throws IOException {
        Path lab = directory.resolve("labs/cell");
        Files.createDirectories(lab.resolve("coord1"));
        Files.writeString(lab.resolve("coord1/relay.port"), "1\n");
        Path token = Files.writeString(lab.resolve("operate.token"), "qf_made-up\n");
        checkout.set("QF_LAB_DIR", directory.resolve("labs").toString());
        checkout.tool("java", "[ \"$QF_COORDINATOR ${QF_TOKEN_FILE:-}\" = 'http://127.0.0.1:1 " + token + "' ]");

        assertThat(checkout.qf("status").exitCode()).isZero();
    }

    @Test
    void theTestsDoNotInheritTheUsersLocaleOrCoordinator() {
        checkout.set("LC_ALL", "POSIX");
        checkout.set("QF_COORDINATOR", "http://127.0.0.1:1");
        checkout.tool("java", "[ \"$LC_ALL ${QF_COORDINATOR:-none} $(umask)\" = 'C.UTF-8 none 0022' ]");

        assertThat(checkout.qf("test").exitCode()).isZero();
    }
}
