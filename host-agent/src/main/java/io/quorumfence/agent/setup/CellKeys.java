package io.quorumfence.agent.setup;

import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.operator.OperatorCreationException;

/** The operator's directory with the keys of one cell, laid out as {@code qf-agent keys} does. */
public record CellKeys(Path directory) {
    private static final int DAYS = 3650;

    boolean exist() {
        return Files.exists(shared("mac.key"));
    }

    /** The secret of the first API token. */
    Path adminToken() {
        return shared("admin.token");
    }

    Path shared(String name) {
        return directory.resolve(CellKeyFiles.CELL).resolve(name);
    }

    /** Whether a host has keys or a configuration that were not made from this directory. */
    boolean isForeign(HostSurvey survey) throws IOException {
        if (!survey.values("mac.key").isEmpty()) {
            return !exist() || !survey.has("mac.key", digest(shared("mac.key")));
        }
        return survey.isConfigured()
                || survey.has("file", GeneratedFiles.COORDINATOR)
                || !survey.values("tls/ca.pem").isEmpty();
    }

    /** A script that gives a host the keys that it lacks. Makes them first if necessary. */
    String forAgent(CellFile.Host host) throws IOException {
        return install(host.id().value(), List.of());
    }

    /** The same for a coordinator. Its certificate names addresses only: with the host's name it would be the agent. */
    String forCoordinator(CellFile.Host host) throws IOException {
        List<String> addresses = Stream.concat(host.addresses().values().stream(), Stream.of("127.0.0.1"))
                .toList();
        return install("coordinator-" + host.id(), addresses) + "chown quorumfence " + GeneratedFiles.ETC
                + "tls/coordinator.key\n";
    }

    private String install(String name, List<String> addresses) throws IOException {
        Path folder = directory.resolve(name);
        try {
            if (!Files.exists(folder)) {
                CellKeyFiles.in(directory, DAYS).make(name, addresses);
            }
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot create the keys of " + name + " in " + directory + ": " + Causes.of(e), e);
        }
        StringBuilder script = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            // Sorted, so that mac.key, by which a repeated run knows its hosts, is there before the certificates.
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                script.append(Scripts.create(
                        GeneratedFiles.ETC + folder.relativize(file),
                        file.toString().endsWith(".key") ? "600" : "644",
                        Files.readString(file)));
            }
        }
        return script.toString();
    }

    static String digest(Path file) throws IOException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
