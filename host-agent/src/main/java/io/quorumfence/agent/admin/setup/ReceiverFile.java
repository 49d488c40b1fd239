package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.receiver.ReceiverSecrets;
import io.quorumfence.receiver.ReceiverSection;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file that a receiver in the cell file names, and of which each coordinator gets a copy.
 *
 * @param source on the machine that runs the command
 * @param copy on the coordinators
 */
record ReceiverFile(String receiver, String key, Path source, String copy) {
    static final String DIRECTORY = GeneratedFiles.ETC + "receivers/";

    private static final long SIZE_MAX = 1 << 20;

    static List<ReceiverFile> of(CellFile cell) {
        return receivers(cell).stream()
                .flatMap(receiver -> of(receiver, cell).stream())
                .toList();
    }

    /** The receivers for coordinator.yaml, which name the copies. */
    static List<Settings> withCopies(CellFile cell) {
        return receivers(cell).stream()
                .map(receiver -> receiver.under(
                        of(receiver, cell).stream().collect(Collectors.toMap(ReceiverFile::key, ReceiverFile::copy))))
                .toList();
    }

    static String directory(CellFile cell) {
        return DIRECTORY + cell.cell() + "/";
    }

    private static List<Settings> receivers(CellFile cell) {
        return Settings.of(cell.options().coordinator()).list(ReceiverSection.KEY);
    }

    private static List<ReceiverFile> of(Settings receiver, CellFile cell) {
        String name = receiver.get("name").orElseThrow().toString();
        return Stream.of("passwordFile", "proxyPasswordFile", "urlFile", "ca")
                .filter(key -> receiver.get(key).isPresent())
                .map(key -> new ReceiverFile(
                        name, key, Path.of(receiver.text(key)), directory(cell) + name + "." + key.replace("File", "")))
                .toList();
    }

    /** The checked texts of the sources that this machine has. Blocks. */
    static Map<ReceiverFile, String> readSources(CellFile cell) {
        return of(cell).stream()
                .filter(file -> !Files.notExists(file.source))
                .collect(Collectors.toMap(file -> file, ReceiverFile::read));
    }

    private String read() {
        try {
            if (Files.size(source) > SIZE_MAX || !Files.isRegularFile(source)) {
                throw new IOException("must be a regular file of at most 1 MiB");
            }
            String text = TextFile.read(source);
            if (key.equals("ca") && !text.contains("-----BEGIN CERTIFICATE-----")) {
                throw new IOException("holds no certificate in PEM form");
            }
            return switch (key) {
                case "passwordFile", "proxyPasswordFile" -> ReceiverSecrets.password(text) + "\n";
                case "urlFile" -> ReceiverSecrets.webhook(text) + "\n";
                default -> text;
            };
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(this + ": " + Causes.ofFile(source, e), e);
        }
    }

    @Override
    public String toString() {
        return "the " + key + " of receiver " + receiver;
    }
}
