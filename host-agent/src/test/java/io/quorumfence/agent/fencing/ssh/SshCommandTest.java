package io.quorumfence.agent.fencing.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.fencing.local.SshdFiles;
import io.quorumfence.net.SshCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The login of qf, against a real sshd whose host key the operator has never accepted. */
class SshCommandTest {
    @TempDir
    private Path directory;

    @Test
    void theCellsHostKeysCountBesideTheSitesAndNoOtherKeyDoes() throws Exception {
        assumeTrue(Sshd.isPossible(), "skipped: no sshd in a namespace");
        try (Sshd sshd = Sshd.start(directory, List.of("127.0.0.1"))) {
            sshd.force("echo in");
            SshdFiles.key(directory.resolve("other"));
            String name = "[127.0.0.1]:" + sshd.port() + " ";
            Files.writeString(directory.resolve("config"), """
        IdentityFile %1$s/user
        IdentityAgent none
        UserKnownHostsFile /dev/null
        GlobalKnownHostsFile %1$s/site
        """.formatted(directory));
            sshd.script("ssh", "exec /usr/bin/ssh -F " + directory.resolve("config") + " \"$@\"");
            Path cell = directory.resolve("cell");

            assertThat(login(sshd, cell)).contains("Host key verification failed");
            Files.writeString(cell, name + sshd.hostKey("other") + "\n");
            assertThat(login(sshd, cell)).contains("Host key verification failed");
            Files.writeString(cell, name + sshd.hostKey("host") + "\n");
            assertThat(login(sshd, cell)).isEqualTo("in\n");

            Files.move(cell, directory.resolve("site"));
            Files.createFile(cell);
            assertThat(login(sshd, cell)).isEqualTo("in\n");

            String dead = "ssh://root@127.0.0.2:" + sshd.port();
            assertThat(run(SshCommand.at("", cell.toString(), dead, 10, "true")))
                    .startsWith("ssh: connect to host");
            List<String> detour = SshCommand.at("127.0.0.1", cell.toString(), dead, 10, "true");
            assertThat(run(detour)).as("the key of another name").contains("Host key verification failed");
            Files.writeString(cell, name.replace("0.1]", "0.2]") + sshd.hostKey("host") + "\n");
            assertThat(run(detour)).isEqualTo("in\n");
        }
    }

    private String login(Sshd sshd, Path knownHosts) throws IOException {
        return run(SshCommand.at("", knownHosts.toString(), "ssh://root@127.0.0.1:" + sshd.port(), 10, "true"));
    }

    private String run(List<String> command) throws IOException {
        ProcessBuilder ssh = new ProcessBuilder(command).redirectErrorStream(true);
        ssh.environment().merge("PATH", directory.toString(), (usual, own) -> own + ":" + usual);
        Process process = ssh.start();
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
