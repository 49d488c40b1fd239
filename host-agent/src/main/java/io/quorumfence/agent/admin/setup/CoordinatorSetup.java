package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.TokenLists;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Starts and stops coordinators with TLS and tokens. A new one takes the tokens that all existing ones accept. */
record CoordinatorSetup(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
    private static final String CLIENT = "~/.config/quorumfence/";

    /** Any answer will do, a refusal too: an operator may have revoked the first token since. */
    private static final String AWAIT = """
            for attempt in $(seq 40); do
                sleep 2
                said=$(qf status --coordinator %s --coordinator-ca %s 2>&1) && exit
                case $? in 1 | 2 | 77) exit 0 ;; esac
                %s
            done
            echo "$said; see journalctl -u quorumfence-coordinator" >&2
            exit 1
            """;

    /** A coordinator's view lags behind the agents by a poll, and theirs of each other by a beat. */
    private static final String QUIET = """
            for attempt in $(seq 8); do
                said=$(qf status 2>/dev/null) && exit
                case $? in 1 | 2) sleep 1 ;; *) exit 0 ;; esac
            done
            echo "$said"
            """;

    /** Root's token on a host that becomes a coordinator, if it is the one that can only read. */
    private static final String DROP_READ_TOKEN = """
            token=~/.config/quorumfence/token
            if [ -e $token ] && grep -qF "%s read sha256:$(tr -d '\\n' <$token | sha256sum | cut -d' ' -f1)" %s; then
                rm $token
            fi
            """;

    /** The configuration goes last, for it marks the host as a coordinator. */
    static final String REMOVE = """
            if [ -e %1$scoordinator.yaml ]; then
                systemctl disable --now quorumfence-coordinator
                rm -f %1$stokens %1$stls/coordinator.* %1$s.applied/coordinator.yaml ~/.config/quorumfence/coordinator
                rm -rf %1$sreceivers
                mv %1$scoordinator.yaml %1$scoordinator.yaml.removed
            fi
            """.formatted(GeneratedFiles.ETC);

    /**
     * The configuration comes last, for it marks the host as done.
     *
     * @param sources the hosts whose token files count
     */
    void install(CellFile.Host host, String config, List<CellFile.Host> sources) throws IOException {
        Map<String, String> tokens = new LinkedHashMap<>();
        for (CellFile.Host source : sources) {
            String text = shell.read(source, GeneratedFiles.TOKENS);
            if (!text.isEmpty()) {
                tokens.put(source.addresses().isEmpty() ? source.id().value() : url(source), text);
            }
        }
        String file = tokens.isEmpty() ? firstToken(host) : new TokenLists(tokens).common();
        String script = keys.forCoordinator(host)
                + Scripts.replace(GeneratedFiles.TOKENS, "644", file)
                + Scripts.create(CLIENT + "ca.pem", "644", SmallFile.text(keys.shared("ca.pem")))
                + Scripts.create(CLIENT + "coordinator", "644", url(host) + "\n");
        String admin = Files.exists(keys.adminToken()) ? SmallFile.text(keys.adminToken()) : "";
        if (tokens.isEmpty()) {
            script += Scripts.replace(CLIENT + "token", "600", admin);
        } else if (file.contains(" operate sha256:" + CellKeys.digest(admin.strip()))) {
            script += DROP_READ_TOKEN.formatted(ClientSetup.tokenName(host), GeneratedFiles.TOKENS)
                    + Scripts.create(CLIENT + "token", "600", admin);
        }
        ConfigFile yaml = new ConfigFile(shell, host, "coordinator");
        shell.run(
                host,
                script
                        + yaml.checking(config)
                        + yaml.recording(config)
                        + Scripts.create(GeneratedFiles.COORDINATOR, "644", config));
    }

    /** Refuses settings that the host's coordinator would not read. Leaves no file there. */
    void requireValid(CellFile.Host host, Settings settings) {
        try {
            shell.run(host, new ConfigFile(shell, host, "coordinator").checking(GeneratedFiles.draft(settings)));
        } catch (StartException e) {
            throw new StartException("the new coordinator.yaml did not pass its check on " + e.getMessage(), e);
        }
    }

    /** Also starts one that does not run. Returns when it answers. */
    void restart(CellFile.Host host) {
        shell.run(
                host,
                "systemctl enable quorumfence-coordinator\nsystemctl restart quorumfence-coordinator\n"
                        + ConfigFile.restartDone("coordinator")
                        + awaiting(host));
    }

    void remove(CellFile.Host host) {
        shell.run(host, REMOVE);
    }

    /** Waits some seconds until no coordinator shows a passing alert, and shows the status if one remains. */
    static void awaitQuiet(CellFile cell, RemoteShell shell, Steps steps) {
        Parallel.map(cell.coordinators(), host -> {
                    try {
                        return shell.run(host, QUIET);
                    } catch (StartException down) {
                        return "";
                    }
                })
                .stream()
                .filter(status -> !status.isBlank())
                .findFirst()
                .ifPresent(status ->
                        steps.say("qf status says:\n" + status.strip().indent(2).stripTrailing()));
    }

    private String awaiting(CellFile.Host host) {
        return AWAIT.formatted(Scripts.quoted(url(host)), GeneratedFiles.CA, Scripts.unlessFailed("coordinator"));
    }

    private String url(CellFile.Host host) {
        return new GeneratedFiles(cell).url(host, cell.port());
    }

    /** Returns a token file. Its secret is saved before any coordinator has the file, so that it cannot get lost. */
    private String firstToken(CellFile.Host host) throws IOException {
        String[] secretAndFile = shell.run(host, """
                scratch=$(mktemp -d)
                trap 'rm -r "$scratch"' EXIT
                qf token create admin --role operate --file "$scratch/tokens"
                cat "$scratch/tokens"
                """).split("\n", 2);
        Files.deleteIfExists(keys.adminToken());
        CellKeyFiles.secret(keys.adminToken(), secretAndFile[0] + "\n");
        steps.say("  the token 'admin' is in " + keys.adminToken());
        return secretAndFile[1];
    }
}
