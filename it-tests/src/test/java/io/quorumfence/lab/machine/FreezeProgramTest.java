package io.quorumfence.lab.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the tests of qf-freeze in src/test/freeze. The experiment's results go to target/freeze-STORAGE.jsonl. */
class FreezeProgramTest {
    private static final Path MODULE = Checkout.find().home().resolve("it-tests");
    private static final Path SCRIPTS = MODULE.resolve("src/test/freeze");

    @Test
    void filtersStopsAndRefuses() {
        Command.Output run = sandboxed("test_freeze.py").run();
        System.out.print(run.out());

        assertThat(run.code()).as(run.err()).isZero();
    }

    @Test
    @Nightly
    void holdsBackTheKernelsNfsClient() throws IOException {
        needs("ganesha.nfsd", "qemu-system-x86_64", "cpio");
        Command.of("bash", SCRIPTS.resolve("fetch-kernel.sh"))
                .within(Duration.ofMinutes(5))
                .check("cannot fetch the kernel of the emulated machine");
        experiment("nfs");
    }

    @Test
    @Nightly
    void holdsBackLibrbd() throws IOException {
        needs("ceph-mon", "ceph-osd");
        experiment("rbd");
    }

    private static void experiment(String storage) throws IOException {
        Command.Output run = sandboxed("experiment.py").with(storage).run();
        Files.writeString(MODULE.resolve("target/freeze-" + storage + ".jsonl"), run.out());

        assertThat(run.code()).as("%s%s", run.out(), run.err()).isZero();
        assertThat(run.out()).contains("two-minutes");
    }

    private static Command sandboxed(String script) {
        needs("python3", "tini", "busybox");
        Facility.BRIDGES.require();
        Facility.CGROUP.require();
        return Command.of("bash", SCRIPTS.resolve("sandbox.sh"), "/usr/bin/python3", SCRIPTS.resolve(script))
                .within(Duration.ofMinutes(20));
    }

    private static void needs(String... programs) {
        for (String program : programs) {
            assumeTrue(Files.exists(Path.of("/usr/bin", program)), "needs " + program);
        }
    }
}
