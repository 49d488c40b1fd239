package io.quorumfence.agent.fencing.local;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleasedRunStateTest {
    private static final UUID BOOT = UUID.fromString("865d7d20-7b37-4e54-b97a-7f4115be0546");

    @ParameterizedTest
    @CsvSource({
        "6c12e481, 268e1a80-cee0-47ab-986f-62b262722af5",
        "9a985148, fbefcd10-662a-426e-b8de-2a3310e80ea1",
        "fe2305f0, 17a7bbf2-e4c9-4f6a-a285-ed42fc88627b",
        "3d5ff5e7, 6de4f067-6c95-4188-8b4a-2ac12801e778",
        "77855833, 01bdf2bd-1ff2-47b5-a759-44798256b0b0"
    })
    void aLaterReleasesStateKeepsIncarnationPromisesAndRecord(
            String release, UUID boot, @TempDir(factory = InMemoryTempDir.class) Path directory) throws IOException {
        Released.unpack(release + ".zip", directory);
        Path run = directory.resolve("run");

        try (TmpfsState state = TmpfsState.open(run, boot, observation -> {})) {
            StoredBootFacts facts =
                    state.load(KeeperPage.map(run.resolve("keeper")).read());

            assertThat(facts.notes()).isEmpty();
            assertThat(facts.life()).contains(new StoredBootFacts.StoredIncarnation(new Incarnation(1, boot), true));
            assertThat(facts.promisesIntact()).isTrue();
            assertThat(facts.endPromised()).isTrue();
            assertThat(state.loadRecord().orElseThrow().claims())
                    .singleElement()
                    .matches(claim -> claim.isProven());
        }
    }

    @Test
    void anUpgradedAgentFindsWhatTheReleasedOneLeft(@TempDir(factory = InMemoryTempDir.class) Path run)
            throws IOException {
        Released.unpack("run.zip", run);

        try (TmpfsState state = TmpfsState.open(run, BOOT, observation -> {})) {
            StoredBootFacts facts =
                    state.load(KeeperPage.map(run.resolve("keeper")).read());

            assertThat(facts.notes()).isEmpty();
            assertThat(facts.life()).contains(new StoredBootFacts.StoredIncarnation(new Incarnation(1, BOOT), true));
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
