package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which addresses are tried. SshCommandTest uses one with a real sshd. */
class SshShellTest {
    private static final CellFile.Host HOST = FakeCell.parse("cell.yaml", """
            cell: c1
            storages: [/dev/q]
            hosts:
              - {host: h1, addresses: {a: 127.0.0.1, b: 127.0.1.1}}
              - {host: h2, addresses: {a: 127.0.0.2, b: 127.0.1.2}}
            """).host("h1");

    @TempDir
    private Path directory;

    /** Only the working address runs the script. */
    private RemoteShell shell(String working, String error) {
        String ssh = """
                for way; do :; done
                echo "${way:-login}" >>"$0"
                [ "$way" != %s ] || exec sh -es
                echo "%s ${way:-login}" >&2
                exit 255
                """.formatted(working, error);
        return new SshShell(Duration.ofMinutes(1), List.of("sh", "-c", ssh, directory + "/tried"));
    }

    private List<String> tried() throws IOException {
        return Files.readAllLines(directory.resolve("tried"));
    }

    @Test
    void aDeadNetworkIsTriedOnce() throws IOException {
        RemoteShell shell = shell("127.0.1.1", "ssh: connect to host");
        assertThat(shell.run(HOST, "echo one") + shell.run(HOST, "echo two")).isEqualTo("one\ntwo\n");
        assertThat(tried()).containsExactly("login", "127.0.0.1", "127.0.1.1", "127.0.1.1");
    }

    @Test
    void aDeadHostIsReportedByItsLogin() {
        assertThatThrownBy(() -> shell("none", "ssh: connect to host").run(HOST, "true"))
                .hasMessageStartingWith("h1: ssh: connect to host login");
    }

    @Test
    void aScriptThatMayHaveBegunIsNotRepeated() throws IOException {
        assertThatThrownBy(() -> shell("127.0.1.1", "Connection closed").run(HOST, "true"))
                .hasMessageContaining("Connection closed");
        assertThat(tried()).containsExactly("login");
    }
}
