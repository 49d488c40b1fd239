package io.quorumfence.lab.machine;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.machine.WatchdogTrials.Trial;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Skipped where no machine can be made. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Nightly
class WatchdogTrialsTest {
    @SuppressWarnings("NullAway.Init") // set before the first test, or no test runs
    private WatchdogTrials trials;

    static Stream<Trial> allTrials() {
        return WatchdogTrials.ALL.stream();
    }

    @BeforeAll
    void prepare() {
        List.of("qemu-system-x86_64", "busybox", "cpio", "xz", "apt-get")
                .forEach(program -> assumeTrue(Files.exists(Path.of("/usr/bin", program)), "needs " + program));
        try {
            trials = WatchdogTrials.prepare(Checkout.find());
        } catch (LabException e) {
            // Whoever has no way to Debian's archive has no kernel either; anything else is a failure.
            assumeFalse(String.valueOf(e.getMessage()).matches("(?s).*(cannot download|no package) .*"), e::getMessage);
            throw e;
        }
    }

    @AfterAll
    void remove() {
        if (trials != null) {
            trials.close();
        }
    }

    @ParameterizedTest
    @MethodSource("allTrials")
    void holdsOnARealKernel(Trial trial) {
        trials.play(trial);
    }
}
