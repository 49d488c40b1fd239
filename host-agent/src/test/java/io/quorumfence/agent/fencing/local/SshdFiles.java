package io.quorumfence.agent.fencing.local;

import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The keys and the configuration of a test's OpenSSH server. */
public final class SshdFiles {
    private SshdFiles() {}

    /**
     * Writes {@code sshd_config} and the keys {@code host} and {@code user}. The server accepts the keys that the
     * caller puts into {@code authorized}.
     *
     * @param rootLogin the value of {@code PermitRootLogin}
     * @return the free port on which the server will listen
     */
    public static int write(Path directory, List<String> addresses, String rootLogin)
            throws IOException, InterruptedException {
        int port = Ports.reserve();
        key(directory.resolve("host"));
        key(directory.resolve("user"));
        List<String> config = new ArrayList<>();
        addresses.forEach(address -> config.add("ListenAddress " + address + ":" + port));
        config.add("HostKey " + directory.resolve("host"));
        config.add("AuthorizedKeysFile " + directory.resolve("authorized"));
        config.addAll(List.of("PidFile none", "UsePAM no", "StrictModes no", "PasswordAuthentication no", "UseDNS no"));
        config.add("PermitRootLogin " + rootLogin);
        // Bash runs ~/.bashrc even before a forced command. The developer's own can print text or hang.
        config.add("SetEnv HOME=" + directory);
        Files.write(directory.resolve("sshd_config"), config);
        return port;
    }

    /** Makes a key pair, unless the file exists. */
    public static void key(Path file) throws IOException, InterruptedException {
        if (!Files.exists(file)) {
            new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "test", "-f", file.toString())
                    .start()
                    .waitFor();
        }
    }
}
