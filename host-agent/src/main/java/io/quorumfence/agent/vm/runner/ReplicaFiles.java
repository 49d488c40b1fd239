package io.quorumfence.agent.vm.runner;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.step.CatalogFiles;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes recovery's files, which only the agent's user can read. Calls block. */
public final class ReplicaFiles {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);

    private ReplicaFiles() {}

    /** The parser's own message is dropped, because it may quote a definition. */
    public static <T extends Record> T read(byte[] json, Class<T> type) throws IOException {
        try {
            return Messages.readResponse(Messages.parse(json), type);
        } catch (InvalidMessage e) {
            throw new IOException("its content is damaged or has an unknown format");
        }
    }

    public static <T extends Record> Optional<T> load(Path file, Class<T> type) {
        try {
            return Files.exists(file) ? Optional.of(read(SmallFile.state(file), type)) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("recovery skips {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    public static void write(Path file, Record content) throws IOException {
        try {
            DurableFiles.rename(fresh(file, content), file);
        } catch (IOException e) {
            throw new IOException(file + ": " + Causes.of(e), e);
        }
    }

    /** One temporary name for a directory, so that an interrupted write leaves no definition behind for good. */
    private static Path fresh(Path file, Record content) throws IOException {
        return DurableFiles.write(
                file.resolveSibling("entry.new"), Json.encode(Messages.toMap(content)), DurableFiles.PRIVATE);
    }

    /** As {@link HostCommand.ListCatalog} asks. */
    public static List<String> listCatalog(Path directory) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(
                DurableFiles.privateDirectory(directory),
                "{*.json," + CatalogFiles.COPIES + "," + CatalogFiles.KEPT + "}")) {
            files.forEach(file ->
                    sizes.put(String.valueOf(file.getFileName()), file.toFile().length()));
        } catch (IOException | DirectoryIteratorException e) {
            throw new IOException(directory + ": " + Causes.of(e), e);
        }
        return sizes.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    public static Map<String, Optional<Record>> loadCatalog(Path directory, HostCommand.LoadCatalog asked) {
        Map<String, Optional<Record>> all = new LinkedHashMap<>();
        for (String name : asked.names()) {
            Class<? extends Record> type = switch (name) {
                case CatalogFiles.COPIES -> CatalogFiles.Copies.class;
                case CatalogFiles.KEPT -> CatalogFiles.Kept.class;
                default -> Bundle.class;
            };
            all.put(name, load(directory.resolve(name), type).map(Record.class::cast));
        }
        return all;
    }

    public static void saveCatalog(Path directory, HostCommand.SaveCatalog changes) throws IOException {
        try {
            boolean isSynced = true;
            for (Map.Entry<String, Record> one : changes.files().entrySet()) {
                if (!isSynced && CatalogFiles.followsEarlierFiles(one.getKey())) {
                    DurableFiles.force(directory);
                }
                Path file = directory.resolve(one.getKey());
                Files.move(fresh(file, one.getValue()), file, StandardCopyOption.ATOMIC_MOVE);
                isSynced = false;
            }
            if (!isSynced) {
                DurableFiles.force(directory);
            }
            for (String name : changes.obsolete()) {
                Files.deleteIfExists(directory.resolve(name));
            }
        } catch (IOException e) {
            throw new IOException(directory + ": " + Causes.of(e), e);
        }
    }
}
