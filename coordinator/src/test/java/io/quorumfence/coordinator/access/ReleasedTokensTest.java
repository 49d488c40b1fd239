package io.quorumfence.coordinator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedTokensTest {
    @Test
    void theFileOf060KeepsItsTokensAndItsRevocation(@TempDir Path directory) throws IOException {
        Released.unpack("77855833.zip", directory);

        TokenFile.Contents read = new TokenFile(directory.resolve("tokens")).read();

        assertThat(read.errors()).isEmpty();
        assertThat(read.tokens())
                .extracting(token -> token.name() + " " + token.role().word() + " "
                        + token.hash().substring(0, 15))
                .containsExactly("anna read sha256:1ee8ccc8", "cloud operate sha256:94d84a87");
        assertThat(read.revokedHashes()).singleElement().asString().startsWith("sha256:65ecf4e4");
    }
}
