package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.fencing.local.FreezeSupport;
import io.quorumfence.agent.host.StartException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Lets the set-up commands change the agent's files and services on a host over ssh. Any method may be repeated. */
record RemoteAgent(RemoteShell shell, CellFile.Host host) {
    static final String RESTART_LIBVIRT = """
            for daemon in libvirtd virtqemud; do
                [ ! -e /run/$daemon.pid ] || systemctl try-restart $daemon
            done
            """;

    private static final String KEEPER_UNIT = "/etc/systemd/system/quorumfence-keeper.service.d/50-cell.conf";

    /** Without its file the hook allows every start. agent.yaml goes last, for it marks the host as unfinished. */
    private static final String RETIRE = """
            systemctl disable --now quorumfence-agent
            systemctl stop quorumfence-stand-in
            systemctl disable quorumfence-keeper
            cd %s
            rm -f /run/quorumfence/stand-in /var/lib/quorumfence/hook %s ~/.config/quorumfence/token
            rm -rf mac.key* ssh.key* tls/host.* tls/ca.pem fence/.ssh/authorized_keys coordinators known_hosts .applied
            mv agent.yaml agent.yaml.removed
            """.formatted(GeneratedFiles.ETC, KEEPER_UNIT);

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
        String draft = shell.read(host, GeneratedFiles.DRAFT);
        String unit = GeneratedFiles.keeperUnit(GeneratedFiles.parse(host.id().value(), draft));
        shell.run(
                host,
                Scripts.create(KEEPER_UNIT, "644", unit)
                        + file().recording(draft)
                        + """
                systemctl daemon-reload
                ln %1$s %2$s
                rm %1$s
                """.formatted(GeneratedFiles.DRAFT, GeneratedFiles.AGENT));
    }

    /** A line for the operator; empty if the host can. */
    Optional<String> whyItCannotFreeze() {
        return shell.run(host, "qf-agent --check --local || true")
                .lines()
                .filter(line -> line.startsWith(FreezeSupport.STOPS_INSTEAD))
                .map(line -> "  " + host.id() + ": " + line)
                .findFirst();
    }

    void start() {
        shell.run(host, "systemctl enable --now quorumfence-keeper quorumfence-agent");
    }

    ConfigFile file() {
        return new ConfigFile(shell, host, "agent");
    }

    void keep(AppliedFile cellFile) {
        if (cellFile.exists()) {
            shell.run(host, cellFile.storing());
        }
    }

    /** Gives a blank host its keys and this agent.yaml, unless it does not see the cell's storages. */
    void install(CellKeys keys, String config, CellFile.Host sibling) throws IOException {
        // An interrupted run may have left certificates of an authority that was replaced since.
        shell.run(host, "rm -f %1$stls/host.* %1$stls/ca.pem".formatted(GeneratedFiles.ETC));
        draft(keys, config);
        try {
            // The key directory may be from before a rotation, or one may be under way.
            for (String file : List.of("mac.key", CellKeys.NEXT_MAC_KEY, "ssh.key", SshKeySteps.AUTHORIZED)) {
                String key = shell.read(sibling, GeneratedFiles.ETC + file);
                if (!key.isEmpty()) {
                    String mode = file.equals(SshKeySteps.AUTHORIZED) ? "644" : "600";
                    shell.run(host, Scripts.replace(GeneratedFiles.ETC + file, mode, key));
                }
            }
            requireStorages();
            adoptDraft();
        } finally {
            shell.run(host, "rm -f " + GeneratedFiles.DRAFT); // qf cell init would adopt it unchecked
        }
    }

    void setKeeperUnit(String unit) {
        shell.run(host, Scripts.replace(KEEPER_UNIT, "644", unit) + "systemctl daemon-reload");
    }

    /** Restarts or starts the agent once that is safe, and returns what is in force when it has joined again. */
    String restart() {
        return "  " + host.id() + ": "
                + shell.run(host, "qf-agent cell restart\n" + ConfigFile.restartDone("agent"))
                        .strip();
    }

    /** @param option empty to add the member; {@code --remove} or {@code --off} to remove it */
    void changeMember(String member, String option) {
        shell.run(host, "qf-agent cell member " + option + " " + Scripts.quoted(member));
    }

    /** Makes a host that is not in the cell blank again. Its packages and its journal stay. */
    void retire() {
        shell.run(host, CoordinatorSetup.REMOVE + RETIRE + ConfigFile.restartDone("agent"));
    }

    /** Waits until the agent has joined under its present file, and returns what is in force. */
    String await() {
        return "  " + host.id() + ": " + shell.run(host, "qf-agent cell await").strip();
    }
}
