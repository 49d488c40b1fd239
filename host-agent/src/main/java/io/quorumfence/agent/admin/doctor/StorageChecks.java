package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.storage.StorageReader;
import io.quorumfence.agent.storage.StorageReading;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads each quorum storage from this host, in a process that may hang without holding the caller up. */
public final class StorageChecks {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private StorageChecks() {}

    static List<Finding> of(AgentConfig config) {
        List<Finding> findings = new ArrayList<>();
        unusable(config)
                .forEach((id, why) -> findings.add(Finding.fail(
                        "storages",
                        id + ": " + why,
                        "attach the same storage on every host; qf record show prints what it holds")));
        return Finding.orOk(findings, "storages", "all are readable and hold this cell");
    }

    /** The storages that do not show this cell here, each with the reason. */
    public static Map<StorageId, String> unusable(AgentConfig config) {
        CellConfig cell = config.cell();
        StorageReader reader = new StorageReader(Secrets.macKeys(config.security()), Natives.directory(), LIMIT);
        Map<StorageId, String> unusable = new LinkedHashMap<>();
        for (StorageReading reading : reader.readAll(cell.storages(), StorageReader.Depth.RECORD)) {
            StorageSpec storage = reading.storage();
            Optional<String> why = reading.isReady()
                    ? reading.found()
                            .flatMap(header -> header.whyUnfit(
                                    cell.cell(), storage.id(), cell.members().size()))
                    : Optional.of(
                            reading.problem().isEmpty() ? "not formatted with this cell's key" : reading.problem());
            why.ifPresent(text -> unusable.put(storage.id(), text));
        }
        return unusable;
    }
}
