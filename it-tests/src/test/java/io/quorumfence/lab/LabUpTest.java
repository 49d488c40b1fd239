package io.quorumfence.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.lab.api.CoordinatorApi;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabTokens;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.testkit.Facility;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The cell that {@code qf lab up} leaves to be played with. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class LabUpTest {
    private final String name = Labs.freshId();

    @AfterEach
    void takeItDown() {
        System.clearProperty("qf.classpath");
        if (Labs.ids().contains(name)) {
            Labs.remove(Checkout.find(), name);
        }
    }

    private static int qf(String... words) {
        return LabMain.commandLine().execute(words);
    }

    @Test
    void hasTokensAndLinkedCoordinatorsAndTheAgentsCommand() throws Exception {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        System.setProperty(
                "qf.classpath", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        assertThat(qf("lab", "up", "--name", name, "--recovery", "restart")).isZero();

        try (Lab lab = Labs.open(Checkout.find(), name)) {
            var withoutToken = (HttpURLConnection)
                    lab.coordinator(1).resolve("/v1/status").toURL().openConnection();
            assertThat(withoutToken.getResponseCode()).isEqualTo(401);
            assertThat(Files.getPosixFilePermissions(LabTokens.file(lab.dir(), Role.OPERATE)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));

            lab.managementServer().qf("vm", "policy", "v1", "--priority", "5").check("qf does not get in");
            LiveCell.await(
                    () -> new CoordinatorApi(lab, 2)
                            .read("/v1/events")
                            .toString()
                            .contains("lab-operate changed its policy"),
                    Duration.ofMinutes(1),
                    "the second coordinator does not have the first one's history");
        }
        assertThat(qf("lab", "shell", "--lab", name, "h1", "sh", "-c", "qf-agent --version >/dev/null && exit 7"))
                .isEqualTo(7);
    }
}
