package io.quorumfence.agent.setup;

import io.quorumfence.agent.app.StartException;
import java.io.IOException;
import java.util.List;

/** The agent's files and services on one host. Every method may be repeated. */
record RemoteAgent(RemoteShell shell, CellFile.Host host) {
    String config() {
        return shell.read(host, GeneratedFiles.AGENT);
    }

    /** Checks the draft, and returns the storages that do not show the cell there, as {@code ID: REASON}. */
    List<String> unusableStorages() {
        return shell.run(host, "qf-agent cell unusable-storages " + GeneratedFiles.DRAFT)
                .lines()
                .toList();
    }

    void requireStorages() {
        List<String> unusable = unusableStorages();
        if (!unusable.isEmpty()) {
            throw new StartException(host.id() + " does not see the cell on storage " + String.join("; ", unusable)
                    + ". Attach the same storages on every host, and repeat this command");
        }
    }

    void draft(CellKeys keys, String text) throws IOException {
        shell.run(host, keys.forAgent(host) + Scripts.replace(GeneratedFiles.DRAFT, "600", text));
    }

    /** Makes the draft the configuration. A link, unlike a move, fails if there is one already. */
    void adoptDraft() {
        String unit = GeneratedFiles.keeperUnit(
                GeneratedFiles.parse(host.id().value(), shell.read(host, GeneratedFiles.DRAFT)));
        shell.run(
                host,
                Scripts.create("/etc/systemd/system/quorumfence-keeper.service.d/50-cell.conf", "644", unit)
                        + """
                systemctl daemon-reload
                ln %1$s %2$s
                rm %1$s
                """.formatted(GeneratedFiles.DRAFT, GeneratedFiles.AGENT));
    }

    void start() {
        shell.run(host, "systemctl enable --now quorumfence-keeper quorumfence-agent");
    }

    /** Replaces agent.yaml by a text that the host's own agent accepts, and keeps the old one beside it. */
    void rewrite(String text) {
        shell.run(
                host,
                Scripts.replace(GeneratedFiles.AGENT + ".new", "600", text) + """
                config=%s
                trap 'rm -f $config.new' EXIT
                qf-agent --check --config $config.new
                chown --reference=$config $config.new
                chmod --reference=$config $config.new
                cp -p $config $config.old
                mv $config.new "$(readlink -f $config)"
                """.formatted(GeneratedFiles.AGENT));
    }

    /** Restarts libvirt if it does not call the hook yet, and reloads an agent that runs on an older file. */
    void apply() {
        shell.run(host, """
                pending=$(qf-agent cell pending)
                case $pending in *libvirt*)
                    for daemon in libvirtd virtqemud; do
                        [ ! -e /run/$daemon.pid ] || systemctl try-restart $daemon
                    done
                esac
                case $pending in *reload*) systemctl reload quorumfence-agent ;; esac
                """);
    }

    /** Waits until the agent has joined under its present file, and returns what is in force. */
    String await() {
        return "  " + host.id() + ": " + shell.run(host, "qf-agent cell await").strip();
    }
}
