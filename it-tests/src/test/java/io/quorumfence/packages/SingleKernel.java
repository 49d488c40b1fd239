package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import java.time.Duration;

/** Boots a Linux kernel into a script of src/test/kernel, through its boot.sh. */
final class SingleKernel {
    static final String ANY_ENGINE = "uml kvm tcg";
    private static final int NO_KERNEL = 77;

    private SingleKernel() {}

    /** Skips the calling test if that suite's User Mode Linux does not run on this machine. */
    static void requireUserModeLinux(String suite) {
        run("uml", suite, "rig.py");
    }

    /** Fails if the script does. Skips the calling test if none of the engines has a kernel that runs here. */
    static void run(String engines, String suite, Object... script) {
        assumeTrue("amd64".equals(System.getProperty("os.arch")), "the test kernels need x86-64");
        Command.Output said = Command.of(
                        "env",
                        "SUITE=" + suite,
                        "ENGINES=" + engines,
                        "bash",
                        Checkout.find().home().resolve("it-tests/src/test/kernel/boot.sh"))
                .with(script)
                .within(Duration.ofMinutes(20))
                .run();
        assumeTrue(said.code() != NO_KERNEL, () -> said.out().strip());
        // The summary of ./qf test repeats this line.
        said.out().lines().filter(line -> line.startsWith("fallback: ")).forEach(System.out::println);
        assertThat(said.code()).as("%s%s", said.out(), said.err()).isZero();
    }
}
