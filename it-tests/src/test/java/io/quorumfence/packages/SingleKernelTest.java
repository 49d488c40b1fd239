package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts of src/test/kernel, each in a Linux kernel that is both NFS server and client. */
class SingleKernelTest {
    @Test
    void lanesWorkOnKernelNfsAndABlockDevice() {
        boot("bookworm", "lanes.py");
    }

    @Nightly
    @Test
    void lanesWorkOnTheNewestKernel() {
        boot("sid", "lanes.py");
    }

    @Nightly
    @ParameterizedTest
    @CsvSource({"bookworm, 90", "sid, 15"})
    void outagesLastAsLongAsTheManualSays(String suite, String leaseSeconds) {
        boot(suite, "outages.py", leaseSeconds);
    }

    private static void boot(String suite, Object... script) {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        assumeTrue("amd64".equals(System.getProperty("os.arch")), "User Mode Linux needs x86-64");
        assumeTrue(Files.exists(Path.of("/usr/sbin/rpc.nfsd")), "nfs-kernel-server is not installed");
        Command.Output said = Command.of(
                        "env",
                        "SUITE=" + suite,
                        "bash",
                        Checkout.find().home().resolve("it-tests/src/test/kernel/boot.sh"))
                .with(script)
                .within(Duration.ofMinutes(20))
                .run();
        assertThat(said.code()).as("%s%s", said.out(), said.err()).isZero();
    }
}
