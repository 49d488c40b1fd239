package io.quorumfence.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A comparison is fair only while the real peers work in the lab. */
@Nightly
class PeersLabTest {
    @ParameterizedTest
    @Timeout(420)
    @CsvSource({"PACEMAKER, POWER_LOSS", "SBD, POWER_LOSS_NO_BMC", "SANLOCK_TUNED, POWER_LOSS_NO_BMC"})
    void aPeerRestartsTheVmOfADeadHost(Setup setup, Fault fault, @TempDir Path logs) {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        List.of("libvirtd", "pacemakerd", "sbd", "sanlock")
                .forEach(program -> assumeTrue(Files.exists(Path.of("/usr/sbin", program)), "needs " + program));

        try (TrialLab lab = new TrialLab(Checkout.find(), setup, 1, logs, line -> {})) {
            Trial trial = lab.play(fault);

            assertThat(trial.startSeconds()).isPositive();
            assertThat(trial.writeSeconds()).isGreaterThan(trial.startSeconds());
            assertThat(trial.healthyKilled()).isZero();
            assertThat(trial.secondWriter()).isFalse();
        }
    }
}
