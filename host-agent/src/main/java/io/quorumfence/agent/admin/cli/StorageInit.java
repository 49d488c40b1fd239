package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.cli.record.SizeOptions;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.InitPlan;
import io.quorumfence.agent.storage.StorageFormatter;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.agent.storage.StorageReader;
import io.quorumfence.agent.storage.StorageReading;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.StorageId;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code storage-init}: writes headers, empty blocks and the first cell record; refuses what is in use. Prints one line
 * for each storage, and one line on standard error when nothing, or not all, was done.
 */
@Command(name = "storage-init", description = "Formats the quorum storages of a cell.")
public final class StorageInit extends Subcommand {
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "agent.yaml of this host")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Option(names = "--storage", paramLabel = "ID", description = "only this storage; repeatable (default: all)")
    private List<String> only = new ArrayList<>();

    @Mixin
    private SizeOptions sizes = new SizeOptions();

    @Option(
            names = "--format",
            paramLabel = "1|2",
            description = "1 for a cell with agents that do not know format 2 (default: 2). A storage that joins others"
                    + " takes their format and sizes by default")
    private @Nullable Integer format;

    @Option(
            names = "--force-erase",
            description = "format a storage that is in use or holds other data; a cell whose storages are all"
                    + " formatted forgets every claim and permit")
    private boolean forceErase;

    @Override
    public Integer call() {
        try {
            format(AgentConfigFile.read(config));
            return 0;
        } catch (StartException e) {
            return failed(Causes.of(e), e.exitCode());
        } catch (IllegalArgumentException | StorageInitException e) {
            return failed(Causes.of(e), StartException.CONFIG);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed("interrupted; run it again", StartException.UNAVAILABLE);
        }
    }

    private int failed(String line, int code) {
        err().println("storage-init: " + line);
        return code;
    }

    private void format(AgentConfig all) throws StorageInitException, InterruptedException {
        MacKeys keys = Secrets.macKeys(all.security());
        Set<StorageId> chosen = chosen(all.cell());
        Layout layout = sizes.over(defaults(all.cell(), chosen, keys));
        InitPlan plan = new InitPlan(all.cell(), chosen, layout, forceErase, System.currentTimeMillis());
        new StorageFormatter(plan, keys, Natives.directory(), made(all.run()), out()::println).format();
    }

    private Layout defaults(CellConfig cell, Set<StorageId> chosen, MacKeys keys) {
        if (format != null && format != 1 && format != 2) {
            throw new IllegalArgumentException("--format is 1 or 2, not " + format);
        }
        StorageReader reader = new StorageReader(keys, Natives.directory(), READ_LIMIT);
        List<StorageReading> others = reader.readAll(
                cell.storages().stream()
                        .filter(storage -> !chosen.contains(storage.id()))
                        .toList(),
                StorageReader.Depth.RECORD);
        int hosts = Math.max(Layout.CAPACITY_DEFAULT, cell.members().size());
        return StorageReading.roomiest(others)
                .filter(theirs -> format == null || format == theirs.format())
                .orElse(Objects.equals(format, 1) ? Layout.standard() : Layout.checkpointed(hosts));
    }

    private Set<StorageId> chosen(CellConfig cell) {
        Set<StorageId> chosen = new LinkedHashSet<>();
        for (String id : only) {
            StorageId storage = new StorageId(id);
            if (!cell.storageIds().contains(storage)) {
                throw new StartException(
                        "storage '" + id + "' is not in " + config.getFileName() + ", which has " + cell.storageIds());
            }
            chosen.add(storage);
        }
        return chosen.isEmpty() ? new LinkedHashSet<>(cell.storageIds()) : chosen;
    }

    private static Path made(Path run) {
        try {
            return Files.createDirectories(run);
        } catch (IOException e) {
            throw StartException.unavailable("run: " + run + " cannot be created: " + Causes.of(e));
        }
    }
}
