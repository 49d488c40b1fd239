package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The integration scripts against a coordinator that requires TLS and a token. */
class SecuredScriptsTest {
    private static final String VM = "6b1f6b0e6f0e4c569f0e1d0a5b7a1c11";
    private static final String FENCE = "integrations/pacemaker/fence_quorumfence -n h1 --vms-only";

    @Test
    void theyFenceAndRedeemWithAGateTokenOnly(@TempDir Path directory) throws Exception {
        try (Rig rig = new Rig(directory);
                SecuredCoordinator coordinator = new SecuredCoordinator(rig, directory, 1_000)) {
            rig.cell.powerLoss("h1");
            rig.cell.provenByTime("h1", "h2");
            Path token = Files.writeString(directory.resolve("token"), coordinator.secret(Role.READ));
            Map<String, String> environment = Map.of(
                    "QF_COORDINATOR",
                    coordinator.url(),
                    "QF_CLIENT_CONF",
                    "/dev/null",
                    "QF_CA",
                    rig.authority.files("localhost").ca().toString(),
                    "QF_TOKEN_FILE",
                    token.toString());
            assertThat(run(FENCE, environment)).startsWith("1 ").contains("gate");

            Files.writeString(token, coordinator.secret(Role.GATE) + "\n");

            assertThat(run(FENCE, environment)).isEqualTo("0 ");
            assertThat(run("docs/integrations/cloudstack-investigate.sh h1", environment))
                    .startsWith("1 Down");
            assertThat(run("docs/integrations/gate.sh --last-host h1 --destination H2 --vm " + VM, environment))
                    .startsWith("0 ")
                    .contains("is redeemed");
        }
    }

    /** The exit code, then all output. */
    private static String run(String line, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(("../" + line).split(" ")).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process script = builder.start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return script.waitFor() + " " + output;
    }
}
