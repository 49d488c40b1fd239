package io.quorumfence.agent.setup;

import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.effect.local.ProgramRun;
import io.quorumfence.net.SshCommand;
import io.quorumfence.yaml.TextFile;
import java.time.Duration;
import java.util.Base64;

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
        String asRoot = "sh -c '[ $(id -u) = 0 ] || set -- sudo -nH; exec \"$@\" sh -es -- $SSH_CONNECTION'";
        String marker = "quorumfence-output\n"; // What comes before it is the greeting of a login script.
        return (host, script) -> {
            // The script goes by standard input, for it may hold keys. In braces, none of it runs unless all arrives.
            ProgramRun ssh = ProgramRun.of(
                    SshCommand.of(host.login(), 15, asRoot),
                    "{\numask 022\nexport PATH=$PATH:/usr/sbin:/sbin LC_ALL=C.UTF-8\necho " + marker + script
                            + "\n} </dev/null\n",
                    limit);
            if (ssh.code() != 0 || !ssh.out().contains(marker)) {
                String advice = ssh.code() == 255 && !ssh.out().contains(marker)
                        ? " (`ssh " + host.login() + "` must work without a prompt)"
                        : "";
                throw StartException.unavailable(host.id() + ": " + ssh.complaint() + advice);
            }
            return ssh.out().split(marker, 2)[1];
        };
    }

    /** The text of a file; empty if there is none. */
    default String read(CellFile.Host host, String path) {
        String file = Scripts.quoted(path);
        return TextFile.decode(Base64.getMimeDecoder().decode(run(host, "[ ! -e " + file + " ] || base64 " + file)));
    }
}
