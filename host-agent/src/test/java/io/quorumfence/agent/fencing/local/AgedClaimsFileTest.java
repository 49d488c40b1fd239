package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.observation.LocalObservation.AgedClaimsLoaded;
import io.quorumfence.model.observation.Observation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgedClaimsFileTest {
    private static final UUID BOOT = new UUID(1, 2);
    private static final AgedClaim CLAIM = new AgedClaim(new FenceToken(7), new Incarnation(3, BOOT));

    @TempDir
    Path directory;

    @Test
    void loadsWhatWasStored() throws Exception {
        AgedClaimsFile file = new AgedClaimsFile(directory.resolve("journal"));
        file.store(List.of(CLAIM));
        assertThat(loaded(file)).isEqualTo(new AgedClaimsLoaded(List.of(CLAIM)));
    }

    @Test
    void leavesDamagedLinesOut() throws Exception {
        Files.writeString(directory.resolve(AgedClaimsFile.NAME), "0 1 " + BOOT + "\n7 3 " + BOOT + "\n9 4 0000\0");
        assertThat(loaded(new AgedClaimsFile(directory))).isEqualTo(new AgedClaimsLoaded(List.of(CLAIM)));
    }

    private static Observation loaded(AgedClaimsFile file) throws Exception {
        CompletableFuture<Observation> told = new CompletableFuture<>();
        file.load(told::complete);
        return told.get(30, TimeUnit.SECONDS);
    }
}
