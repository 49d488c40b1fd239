package io.quorumfence.agent.cli.record;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Natives;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.effect.storage.CellMigration;
import io.quorumfence.agent.effect.storage.StorageInitException;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code record migrate}: takes the cell's storages from format 1 to format 2. */
@Command(
        name = "migrate",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = RecordCommand.USAGE,
        description = "Migrates the storages to format 2, one after the other. Agents and VMs may keep running."
                + " Run it on one host.",
        footer = {"", "Exit codes: 0 all have format 2; 1 refused or interrupted, run it again; 64 usage."})
final class RecordMigrate implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "agent.yaml of this host (default: ${DEFAULT-VALUE})")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Mixin
    private SizeOptions sizes = new SizeOptions();

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return RecordCommand.guarded(spec, this::migrate);
    }

    private int migrate() throws IOException, InterruptedException {
        AgentConfig all = AgentConfigFile.read(config);
        PrintWriter out = spec.commandLine().getOut();
        try {
            new CellMigration(all.cell(), Secrets.macKeys(all.security()), line -> {
                        out.println(line);
                        out.flush();
                    })
                    .migrate(this::layoutAfter, Natives.directory(), Files.createDirectories(all.run()));
            return RecordCommand.FINE;
        } catch (StorageInitException e) {
            spec.commandLine().getErr().println("qf record migrate: " + e.line());
            return RecordCommand.FINDINGS;
        }
    }

    /** By default no less room than there is. */
    private Layout layoutAfter(Layout old) {
        Layout usual = Layout.checkpointed(Math.max(old.capacity(), Layout.CAPACITY_DEFAULT));
        int room = Math.max(usual.checkpoint(), old.ballotBlock());
        return sizes.over(new Layout(usual.capacity(), usual.ballotBlock(), usual.beatBlock(), room, Layout.PAIR));
    }
}
