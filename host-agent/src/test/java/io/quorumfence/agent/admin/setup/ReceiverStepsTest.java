package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The receivers of the cell file, and their secrets, on the way to the coordinators. */
class ReceiverStepsTest {
    private static final String HOSTS = FakeCell.hosts(1, 2, 3);
    private static final String COPY = "receivers/c1/ops.password";
    private static final String MAIL = "receivers: [{name: ops, type: mail, server: mx, from: a@b, to: [c@d], %s}]\n";

    @TempDir
    private Path directory;

    @Test
    @Extended
    void aSecretIsDistributedChangedWithoutRestartsAndKeptWhereItsSourceIsMissing() throws IOException {
        Path source = Files.writeString(directory.resolve("password"), "\uFEFFit's first\r\n");
        String file = HOSTS + MAIL.formatted("user: u, passwordFile: " + source);
        FakeCell cell = new FakeCell(directory, file);
        assertThat(cell.file("h3", COPY)).hasContent("it's first");
        assertThat(cell.file("h3", "coordinator.yaml")).content().contains("/etc/quorumfence/" + COPY);

        Files.writeString(source, "hunter2");
        assertThat(apply(cell, file))
                .contains("copy the passwordFile of receiver ops to h1, h2 and h3")
                .doesNotContain("hunter2", "restart");

        Files.delete(source);
        Files.delete(cell.file("h2", COPY));
        assertThat(apply(cell, file)).contains("stays as the coordinators have it", "ops to h2");
        assertThat(cell.file("h2", COPY)).hasContent("hunter2");

        assertThat(apply(cell, HOSTS)).containsSubsequence("This reduces protection", "no receiver is told");
        assertThat(cell.file("h1", COPY)).doesNotExist();
        assertThatThrownBy(() -> apply(cell, file))
                .hasMessageContainingAll("nothing was changed", "no coordinator has a copy");
    }

    @Test
    void aWrongReceiverIsRefusedByItsKeyWithoutRepeatingASecret() {
        Map.of(
                        MAIL.formatted("user: u, password: hunter2"),
                        "passwordFile: must be the absolute path",
                        MAIL.formatted("user: u, passwordFile: hunter2"),
                        "passwordFile: must be the absolute path",
                        MAIL.formatted("user: u, passwordFile: /p, tls: off"),
                        "clear text",
                        MAIL.formatted("severity: warn"),
                        "info, warning, critical",
                        MAIL.formatted("port: 25").replace("mx", "'mx:25'"),
                        "the port has its own key",
                        MAIL.formatted("port: 25").replace("c@d", "root"),
                        "to[0]: must be one address",
                        "receivers: [{name: c, type: chat, url: 'https://c/hunter2'}]",
                        "urlFile",
                        "receivers: [{name: ../c, type: chat, urlFile: /u}]",
                        "name: must be",
                        "receivers: [{name: a, type: alertmanager, url: 'http://u:hunter2@a'}]",
                        "without a user",
                        "coordinator: {receivers: []}",
                        "belongs at the top")
                .forEach((text, error) -> assertThatThrownBy(() -> FakeCell.parse("cell.yaml", HOSTS + text))
                        .hasMessageContaining(error)
                        .hasMessageNotContaining("hunter2"));
    }

    private static String apply(FakeCell cell, String file) throws IOException {
        cell.apply(file, FakeCell.PLAIN, false);
        return String.join("\n", cell.said);
    }
}
