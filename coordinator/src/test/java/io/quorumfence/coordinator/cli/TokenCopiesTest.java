package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.Token;
import io.quorumfence.coordinator.access.TokenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the tokens on three coordinators, whose files are named after their logins. */
class TokenCopiesTest {
    private static final String SECOND = "admin@kvm2";
    private static final String THIRD = "root@127.0.0.3";

    @TempDir
    private Path directory;

    private final Set<String> down = new HashSet<>();

    @BeforeEach
    void threeCoordinators() throws IOException {
        Files.writeString(
                directory.resolve("list"),
                "https://127.0.0.1:8080\r\nhttps://127.0.0.2:8080/  # ssh admin@kvm2\r\nhttps://127.0.0.3:8080");
        for (String login : List.of("own", SECOND, THIRD)) {
            Files.writeString(directory.resolve(login), "# Büro\n");
        }
    }

    private TokenCopies copies() {
        return new TokenCopies(directory.resolve("list"), (login, script) -> {
            if (down.contains(login)) {
                throw new IOException("no route");
            }
            String local = script.replace("/etc/quorumfence/tokens", directory + "/" + login);
            Process sh = new ProcessBuilder("sh", "-ec", local)
                    .redirectErrorStream(true)
                    .start();
            String said = new String(sh.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (sh.onExit().join().exitValue() != 0) {
                throw new IOException(said.strip());
            }
            return said;
        });
    }

    private TokenFile file(String login) {
        return new TokenFile(directory.resolve(login));
    }

    private List<String> create(String name, TokenCopies copies) {
        file("own").create(name, Role.GATE, copies.urls());
        return copies.level(file("own"), Set.of());
    }

    @Test
    void aMissedCoordinatorIsNamedAndCatchesUpWithTheNextChange() {
        assertThat(create("old", copies())).isEmpty();
        down.add(SECOND);
        assertThat(create("new", copies())).containsExactly("https://127.0.0.2:8080 (admin@kvm2: no route)");
        assertThat(copies().level(file("own"), Set.of("old"))).hasSize(1);
        assertThat(file(THIRD).read().tokens()).extracting(Token::name).containsExactly("new");

        down.clear();
        assertThat(create("last", copies())).isEmpty();
        for (String login : List.of("own", SECOND, THIRD)) {
            assertThat(file(login).read().tokens()).extracting(Token::name).containsExactly("new", "last");
            assertThat(directory.resolve(login)).content().startsWith("# Büro").doesNotContain("unsent");
        }
    }

    @Test
    void aFileThatChangesMeanwhileIsNotReplaced() {
        TokenCopies copies = copies();
        file(THIRD).create("theirs", Role.READ, List.of());

        assertThat(create("ours", copies)).singleElement().asString().contains("has changed meanwhile");
        assertThat(file(THIRD).read().tokens()).extracting(Token::name).containsExactly("theirs");
    }
}
