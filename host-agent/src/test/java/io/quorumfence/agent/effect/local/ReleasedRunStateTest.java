package io.quorumfence.agent.effect.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedRunStateTest {
    private static final UUID BOOT = UUID.fromString("865d7d20-7b37-4e54-b97a-7f4115be0546");

    @Test
    void anUpgradedAgentFindsWhatTheReleasedOneLeft(@TempDir(factory = InMemoryTempDir.class) Path run)
            throws IOException {
        Released.unpack("run.zip", run);

        try (TmpfsState state = TmpfsState.open(run, BOOT, observation -> {})) {
            BootFacts facts = state.load(KeeperPage.map(run.resolve("keeper")).read());

            assertThat(facts.notes()).isEmpty();
            assertThat(facts.life()).contains(new BootFacts.Life(new Incarnation(1, BOOT), true));
            assertThat(facts.promisesIntact()).isTrue();
            assertThat(facts.promises()).contains(new Promise(new FenceToken(1), new HostId("h1"), 1, 5));
            assertThat(facts.leaseEndNs()).isPresent();
            assertThat(facts.endPromised()).isTrue();
            assertThat(state.loadRecord().orElseThrow().claims())
                    .singleElement()
                    .matches(Claim::isProven);
        }
    }
}
