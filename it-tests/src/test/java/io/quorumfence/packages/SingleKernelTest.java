package io.quorumfence.packages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts of src/test/kernel, each in a Linux kernel that is both NFS server and client. */
class SingleKernelTest {
    @Extended
    @Test
    void workersWorkOnKernelNfsAndABlockDevice() {
        boot("bookworm", "lanes.py");
    }

    @Nightly
    @Test
    void workersWorkOnTheNewestKernel() {
        boot("sid", "lanes.py");
    }

    @Nightly
    @ParameterizedTest
    @CsvSource({"bookworm, 90", "sid, 15"})
    void outagesLastAsLongAsTheManualSays(String suite, String leaseSeconds) {
        boot(suite, "outages.py", leaseSeconds);
    }

    @Nightly
    @ParameterizedTest
    @ValueSource(strings = {"bookworm", "sid"})
    void aVmWithACacheEndsWhenItsDisksAreFlushed(String suite) {
        bootIn("uml", suite, "caches.py");
    }

    /** Takes the fallback that works everywhere, also on a machine that does not need it. */
    @Extended
    @Test
    void workersWorkInAnEmulatedKernel() {
        bootIn("tcg", "bookworm", "lanes.py");
    }

    private static void boot(String suite, Object... script) {
        bootIn(SingleKernel.ANY_ENGINE, suite, script);
    }

    private static void bootIn(String engines, String suite, Object... script) {
        assumeTrue(Files.exists(Path.of("/usr/sbin/rpc.nfsd")), "nfs-kernel-server is not installed");
        SingleKernel.run(engines, suite, script);
    }
}
