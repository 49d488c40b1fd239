package io.quorumfence.agent.admin.cli.record;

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
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code record repair}: makes a replaced or damaged storage anew from all the others, with the cell's agents stopped.
 * Why it needs that, and what it does so that no vote is forgotten: decision 0020.
 */
@Command(
        name = "repair",
        description = "Rebuilds a replaced or damaged storage from the others. The cell's agents must be stopped.")
final class RecordRepair extends RecordCommand.Change {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @Parameters(paramLabel = "STORAGE", description = "its id in agent.yaml")
    private String name = "";

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description = "the storage's id again, to skip the confirmation prompt")
    private @Nullable String confirmed;

    @Option(
            names = "--force-erase",
            description = "even if it holds a storage of another name or cell, or data that is not Quorumfence's")
    private boolean forceErase;

    @Override
    int run(PrintWriter out) throws IOException, InterruptedException {
        AgentConfig all = AgentConfigFile.read(config);
        StorageSpec chosen = chosen(all.cell());
        MacKeys keys = Secrets.macKeys(all.security());
        StorageReader reader = new StorageReader(keys, Natives.directory(), LIMIT);
        List<StorageReading> others = reader.readAll(
                all.cell().storages().stream()
                        .filter(storage -> !storage.equals(chosen))
                        .toList(),
                StorageReader.Depth.RECORD);
        RecordPicture picture = RecordPicture.of(others, () -> others);
        Optional<String> why = whyNot(picture, all.cell());
        if (why.isPresent()) {
            return refused(why.get(), RecordCommand.UNAVAILABLE);
        }
        StorageReading now = reader.read(chosen, StorageReader.Depth.RECORD);
        explain(chosen, picture, all.cell(), now);
        if (!isConfirmed(chosen.id())) {
            return refused("not confirmed: what was typed is not " + chosen.id() + "; nothing was changed", 64);
        }
        boolean isThisOne = now.found()
                .filter(header ->
                        header.whyUnfit(all.cell().cell(), chosen.id(), 1).isEmpty())
                .isPresent();
        return format(all, keys, chosen, picture, forceErase || isThisOne);
    }

    private StorageSpec chosen(CellConfig cell) {
        return cell.storages().stream()
                .filter(storage -> storage.id().value().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartException(
                        "storage '" + name + "' is not in the cell, which has " + cell.storageIds()));
    }

    private static Optional<String> whyNot(RecordPicture picture, CellConfig cell) {
        List<String> missing = picture.readings().stream()
                .filter(reading -> !reading.isReady() || reading.newest().isEmpty())
                .map(RecordPicture::name)
                .toList();
        if (picture.readings().isEmpty() || picture.record().isEmpty()) {
            return Optional.of("no other storage holds the cell's record; storage-init begins a new cell"
                    + "; nothing was changed");
        }
        if (!missing.isEmpty()) {
            return Optional.of("storage " + String.join(", ", missing)
                    + " cannot be read, and data that only it holds would be lost; nothing was changed");
        }
        CellRecord record = picture.record().get();
        return record.leads(cell.hosts()) && StorageList.of(record).isOpenOn(cell.storageIds())
                ? Optional.empty()
                : Optional.of("the record has hosts " + record.members() + " and storages "
                        + StorageList.of(record).current() + ", which differ from agent.yaml; nothing was changed");
    }

    private void explain(StorageSpec chosen, RecordPicture picture, CellConfig cell, StorageReading now) {
        CellRecord record = picture.record().orElseThrow();
        PrintWriter out = spec.commandLine().getOut();

        String state = RecordPicture.of(List.of(now), List::of).findings().stream()
                .findFirst()
                .map(RecordPicture.Finding::detail)
                .orElse("it looks intact, record version "
                        + now.newest().map(CellRecord::version).orElse(0L));
        out.println("repair of storage " + chosen.id() + " (" + chosen.path() + ") of cell " + cell.cell());
        out.println("  now: " + state);
        out.println("  it will be erased and rewritten with the record (version " + record.version()
                + " or newer), every host's vote and all mail, taken from "
                + picture.readings().stream().map(RecordPicture::name).collect(Collectors.joining(", ")));
        out.println("  on those, the ballot of host " + cell.host() + " is raised above all others");
        out.println("  the agents of all hosts must be stopped: " + cell.hosts()
                + ". First set 'mode: shadow' on ALL hosts, or a host whose agent is stopped may be "
                + "fenced and lose its VMs");
        out.flush();
    }

    private boolean isConfirmed(StorageId wanted) throws IOException {
        String typed = confirmed;
        if (typed == null) {
            spec.commandLine().getOut().print("type the storage's id to continue: ");
            spec.commandLine().getOut().flush();
            typed = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        }
        return typed != null && typed.strip().equals(wanted.value());
    }

    private int format(AgentConfig all, MacKeys keys, StorageSpec chosen, RecordPicture picture, boolean force)
            throws InterruptedException, IOException {
        Layout layout = StorageReading.roomiest(picture.readings()).orElseThrow();
        InitPlan plan = new InitPlan(all.cell(), Set.of(chosen.id()), layout, force, System.currentTimeMillis());
        PrintWriter out = spec.commandLine().getOut();

        try {
            Path run = Files.createDirectories(all.run());
            new StorageFormatter(plan, keys, Natives.directory(), run, line -> {
                        out.println(line);
                        out.flush();
                    })
                    .format();
        } catch (StorageInitException e) {
            return refused(e.line(), RecordCommand.FINDINGS);
        }
        out.println("done; start the agents again");
        return RecordCommand.FINE;
    }
}
