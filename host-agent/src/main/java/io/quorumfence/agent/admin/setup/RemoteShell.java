package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.yaml.TextFile;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** Runs shell scripts as root on the hosts of a cell. Blocks; safe from any thread. */
public interface RemoteShell {
    /**
     * Runs a script that stops at its first error. Its arguments are the words of {@code SSH_CONNECTION}.
     *
     * @return its standard output
     * @throws StartException with the host's name and the script's last words, if it fails
     */
    String run(CellFile.Host host, String script);

    /** Through the operator's own ssh, with their configuration, agent and known hosts. */
    static RemoteShell overSsh() {
        return overSsh(Duration.ofMinutes(10));
    }

    /** The same, with a limit for each script. */
    static RemoteShell overSsh(Duration limit) {
        return new SshShell(limit, List.of());
    }

    /** The text of a file; empty if there is none. */
    default String read(CellFile.Host host, String path) {
        String file = Scripts.quoted(path);
        return TextFile.decode(Base64.getMimeDecoder().decode(run(host, "[ ! -e " + file + " ] || base64 " + file)));
    }
}
