package io.quorumfence.agent.admin.cli.record;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.agent.storage.StorageRekey;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.MacKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import picocli.CommandLine.Command;

/** {@code record rekey}: the storages' part of a change of the MAC key (docs/reference/security.md). */
@Command(
        name = "rekey",
        description = "Rewrites with the new MAC key the blocks that no agent rewrites, and lists what still "
                + "needs the old key. Agents may keep running.",
        footer = {
            "",
            "Exit codes: 0 nothing needs an older key; 1 something does, run it again; 64 usage; 69 not readable."
        })
final class RecordRekey extends RecordCommand.Change {
    @Override
    int run(PrintWriter out) throws IOException, InterruptedException {
        AgentConfig all = AgentConfigFile.read(config);
        MacKeys keys = Secrets.macKeys(all.security());

        out.println("MAC key " + keys);
        StorageRekey rekey =
                new StorageRekey(all.cell(), keys, Natives.directory(), Files.createDirectories(all.run()));
        int worst = RecordCommand.FINE;
        for (StorageSpec storage : all.cell().storages()) {
            try {
                StorageRekey.Outcome outcome = rekey.change(storage);
                out.println("storage " + storage.id() + ": " + outcome.written() + " copies rewritten, "
                        + (outcome.waiting().isEmpty() ? "no older key is needed" : "an older key is still needed"));
                outcome.waiting().forEach(line -> out.println("  " + line));
                worst = Math.max(worst, outcome.waiting().isEmpty() ? RecordCommand.FINE : RecordCommand.FINDINGS);
            } catch (StorageInitException e) {
                worst = refused(e.line(), RecordCommand.UNAVAILABLE);
            }
        }
        return worst;
    }
}
