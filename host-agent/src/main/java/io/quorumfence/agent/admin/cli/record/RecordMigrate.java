package io.quorumfence.agent.admin.cli.record;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.storage.CellMigration;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code record migrate}: takes the cell's storages from format 1 to format 2. */
@Command(
        name = "migrate",
        description = "Migrates the storages to format 2, one after the other. Agents and VMs may keep running."
                + " Run it on one host.",
        footer = {"", "Exit codes: 0 all have format 2; 1 refused or interrupted, run it again; 64 usage."})
final class RecordMigrate extends RecordCommand.Change {
    @Mixin
    private SizeOptions sizes = new SizeOptions();

    @Override
    int run(PrintWriter out) throws IOException, InterruptedException {
        AgentConfig all = AgentConfigFile.read(config);

        try {
            new CellMigration(all.cell(), Secrets.macKeys(all.security()), line -> {
                        out.println(line);
                        out.flush();
                    })
                    .migrate(this::layoutAfter, Natives.directory(), Files.createDirectories(all.run()));
            return RecordCommand.FINE;
        } catch (StorageInitException e) {
            return refused(e.line(), RecordCommand.FINDINGS);
        }
    }

    /** By default no less room than there is. */
    private Layout layoutAfter(Layout old) {
        Layout usual = Layout.checkpointed(Math.max(old.capacity(), Layout.CAPACITY_DEFAULT));
        int room = Math.max(usual.checkpoint(), old.ballotBlock());
        return sizes.over(new Layout(usual.capacity(), usual.ballotBlock(), usual.beatBlock(), room, Layout.PAIR));
    }
}
