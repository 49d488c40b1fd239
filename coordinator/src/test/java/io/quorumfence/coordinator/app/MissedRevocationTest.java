package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import io.quorumfence.coordinator.fake.Waits;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real coordinators, each with a token file of its own. */
class MissedRevocationTest {
    @TempDir
    Path directory;

    private CoordinatorConfig config(Rig rig, String name) {
        return Configs.with(
                rig.config(name + ".db"),
                new AccessConfig(null, directory.resolve(name + ".tokens"), null, Map.of(), Role.READ, 500));
    }

    @Test
    void aCoordinatorThatWasAwayLearnsItAndRemembersItAlone() throws IOException {
        TokenFile tokens = new TokenFile(directory.resolve("a.tokens"));
        String revoked = tokens.create("intern", Role.OPERATE, List.of());
        String kept = tokens.create("cloud", Role.GATE, List.of());
        Files.copy(directory.resolve("a.tokens"), directory.resolve("b.tokens"));
        tokens.revoke("intern");
        try (Rig rig = new Rig(directory);
                ListedCoordinators all = new ListedCoordinators(directory)) {
            HttpClient http = HttpClient.newHttpClient();
            Function<String, Integer> atB = secret -> http.sendAsync(
                            SecuredCoordinator.request(
                                    all.url("b"), "GET /v1/whoami", "", "Authorization", "Bearer " + secret),
                            HttpResponse.BodyHandlers.discarding())
                    .join()
                    .statusCode();
            all.start("b", config(rig, "b"));
            assertThat(atB.apply(revoked)).isEqualTo(200);

            all.start("a", config(rig, "a"));
            Waits.until("b has saved it", () -> Files.exists(directory.resolve("b.db-revoked-tokens")));
            assertThat(atB.apply(revoked)).isEqualTo(401);

            all.stop("a");
            all.stop("b");
            all.start("b", config(rig, "b"));
            assertThat(atB.apply(revoked)).isEqualTo(401);
            assertThat(atB.apply(kept)).isEqualTo(200);
        }
    }
}
