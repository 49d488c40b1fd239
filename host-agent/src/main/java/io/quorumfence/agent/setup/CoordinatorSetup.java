package io.quorumfence.agent.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** Starts coordinators with TLS and tokens. A new one takes the configuration and the tokens of an existing one. */
record CoordinatorSetup(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
    private static final String CLIENT = "~/.config/quorumfence/";

    /** Any answer will do, a refusal too: an operator may have revoked the first token since. */
    private static final String START = """
            systemctl enable --now quorumfence-coordinator
            for attempt in $(seq 40); do
                sleep 2
                said=$(qf status --coordinator %s --coordinator-ca %s 2>&1) && exit
                case $? in 1 | 2 | 77) exit 0 ;; esac
            done
            echo "$said; see journalctl -u quorumfence-coordinator" >&2
            exit 1
            """;

    void run(List<CellFile.Host> hosts) throws IOException {
        GeneratedFiles files = new GeneratedFiles(cell);
        for (CellFile.Host host : hosts) {
            String url = files.url(host, cell.port());
            steps.step("start the coordinator on " + host.id() + ", where root can then use qf: " + url, () -> {
                if (shell.read(host, GeneratedFiles.COORDINATOR).isEmpty()) {
                    install(host, url, existing(GeneratedFiles.COORDINATOR).orElseGet(files::coordinator));
                }
                shell.run(host, START.formatted(Scripts.quoted(url), GeneratedFiles.CA));
            });
        }
    }

    /** The configuration comes last, for it marks the host as done. */
    private void install(CellFile.Host host, String url, String config) throws IOException {
        Optional<String> tokens = existing(GeneratedFiles.TOKENS);
        String script = keys.forCoordinator(host)
                + Scripts.create(GeneratedFiles.TOKENS, "644", tokens.isPresent() ? tokens.get() : firstToken(host))
                + Scripts.create(CLIENT + "ca.pem", "644", Files.readString(keys.shared("ca.pem")))
                + Scripts.create(CLIENT + "coordinator", "644", url + "\n");
        if (Files.exists(keys.adminToken())) {
            script += Scripts.create(CLIENT + "token", "600", Files.readString(keys.adminToken()));
        }
        shell.run(host, script + Scripts.create(GeneratedFiles.COORDINATOR, "644", config));
    }

    private Optional<String> existing(String path) {
        return cell.coordinators().stream()
                .map(host -> shell.read(host, path))
                .filter(text -> !text.isEmpty())
                .findFirst();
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
