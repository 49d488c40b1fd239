package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.host.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts with a directory for each host. InstallGuideTest runs them with the real {@code qf}. */
class ClientSetupTest {
    private static final CellFile CELL = FakeCell.parse("cell.yaml", """
            cell: c1
            hosts: [{host: h1, address: 127.0.0.1}, {host: h2, address: 127.0.0.2}, {host: h3, address: 127.0.0.3}]
            storages: [/srv/q/]
            """);

    /** A token's hash is its secret here. */
    private static final String QF = """
            qf() {
                case $1$2 in
                tokencreate) echo "$3 $5 secret-$$ now" >>"$7"; echo "secret-$$" ;;
                tokenrevoke) sed -i "/^$3 /d" "$5" ;;
                esac
            }
            """;

    @TempDir
    private Path hosts;

    @BeforeEach
    void twoCoordinators() throws IOException {
        for (String host : List.of("h1", "h2")) {
            Files.writeString(
                    Files.createDirectories(hosts.resolve(host + "/.config/quorumfence"))
                            .resolve("token"),
                    "admin's");
            Files.writeString(hosts.resolve(host + "/tokens"), "admin operate hash now");
        }
        Files.writeString(hosts.resolve("h1/tokens"), "admin operate hash now\n");
    }

    private void connect() throws IOException {
        RemoteShell shell = (host, script) -> {
            Path home = hosts.resolve(host.id().value());
            ProgramRun run = ProgramRun.of(
                    List.of("env", "HOME=" + home, "sh", "-e"),
                    QF + script.replace(GeneratedFiles.ETC, home + "/"),
                    Duration.ofMinutes(1));
            assertThat(run.code()).as(run.complaint()).isZero();
            return run.out();
        };
        CELL.hosts().forEach(host -> new ClientSetup(CELL, shell).connect(host, CELL.coordinators()));
    }

    @Test
    void aHostWithoutATokenGetsOneThatEveryCoordinatorKnowsAsReadOnly() throws IOException {
        Path token = hosts.resolve("h3/.config/quorumfence/token");
        connect();
        Files.delete(token);
        connect();
        String secret = Files.readString(token).strip();
        connect();

        assertThat(token).hasContent(secret);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(token)))
                .isEqualTo("rw-------");
        for (String host : List.of("h1", "h2")) {
            assertThat(Files.readAllLines(hosts.resolve(host + "/tokens")))
                    .containsExactly("admin operate hash now", "host-h3 read " + secret + " now");
            assertThat(hosts.resolve(host + "/.config/quorumfence/token")).hasContent("admin's");
        }
        assertThat(hosts.resolve("h2/coordinators"))
                .content()
                .endsWith("2:8080 # ssh root@h2\nhttps://127.0.0.1:8080 # ssh root@h1\n");
        assertThat(hosts.resolve("h3/coordinators"))
                .content()
                .endsWith("1:8080 # ssh root@h1\nhttps://127.0.0.2:8080 # ssh root@h2\n");
    }

    @Test
    void longHostNamesGiveDistinctValidTokenNames() {
        String name = "a-host-name-that-is-too-long-";
        CellFile cell = FakeCell.parse("f", """
                cell: c1
                hosts: [{host: %s1, address: 127.0.0.1}, {host: %s2, address: 127.0.0.2}]
                storages: [/srv/q/]
                """.formatted(name, name));
        assertThat(cell.hosts().stream().map(ClientSetup::tokenName))
                .doesNotHaveDuplicates()
                .allMatch(token -> token.matches("[a-z0-9.-]{32}"));
    }
}
