package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.api.StorageCalls;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.agent.storage.StorageTransfer;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.StorageList;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The host's side of a change of quorum storages: what {@code qf cell apply} asks over ssh. Blocks. */
public final class LocalStorages {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Refusals that a healthy cell gives for a moment. */
    private static final Set<String> PASSING = Set.of(
            HostRefusal.NO_ANSWER_IN_TIME.code(),
            HostRefusal.AGENT_UNFIT.code(),
            CellRefusal.NO_NETWORK_LEASE.code(),
            CellRefusal.FENCE_UNDER_WAY.code());

    private final AgentConfig config;
    private final List<StorageSpec> next;
    private final List<StorageId> ids;

    /**
     * @param file this host's agent.yaml
     * @param storages YAML whose key {@code storages} has those that the cell is to have
     */
    public LocalStorages(Path file, String storages) {
        AgentConfigFile.Explained read = AgentConfigFile.explained(file, AgentProperties.none());
        config = read.config();
        Settings changed = Settings.parse(read.text())
                .orElseThrow()
                .taking("storages", Settings.parse(storages).orElse(Settings.NONE));
        CellConfig wanted = GeneratedFiles.parse("the new storages", GeneratedFiles.dump("agent", changed.tree()))
                .cell();
        next = wanted.storages();
        ids = wanted.storageIds();
    }

    /** What this host knows of the change, as {@link StorageState} reads it. It changes nothing. */
    public String state() throws IOException {
        List<StorageId> own = config.cell().storageIds();
        return known().map(record -> {
                    StorageList list = StorageList.of(record);
                    return new StorageState(
                            record.version(), list.isOpenOn(ids), list.isOpenOn(own) || list.hasClosed(own));
                })
                .orElse(new StorageState(0, false, false))
                .text();
    }

    /** Formats the added storages, unless the record rules the change out, and returns their init epochs. */
    public Map<StorageId, Long> prepare() throws IOException, InterruptedException, StorageInitException {
        CellRecord record = known().orElseThrow(() -> StartException.unavailable("the agent knows no cell record"));
        try (StorageTransfer transfer = transfer()) {
            ChangeResult result = new RecordChange.CloseStorages(ids, transfer.places()).applyTo(record);
            if (result instanceof ChangeResult.Rejected no && !PASSING.contains(no.code())) {
                throw new StartException(no.detail());
            }
            return transfer.prepare(names(record), System.currentTimeMillis());
        }
    }

    /** Refuses unless this host sees the prepared storages, and would keep its lease while the old ones are closed. */
    public void look(Map<StorageId, Long> epochs) throws InterruptedException, StorageInitException, IOException {
        try (StorageTransfer transfer = transfer()) {
            transfer.requireSame(epochs);
        }
        if (known().filter(this::names).isPresent() || !new RunDirectory(config.run()).isArmed()) {
            return;
        }
        try (AgentPages pages = new AgentPages(config)) {
            Long ageMs = pages.statusMessage()
                    .map(status -> status.lease().networkRenewalAgeMs())
                    .orElse(null);
            if (ageMs == null || ageMs > config.cell().deadlines().suspect().toMillis()) {
                throw new StartException("this host does not renew its lease over the network, and would lose its VMs"
                        + " during the change; it must reach a majority of the hosts");
            }
        }
    }

    /** Has the agent close the present storages, and makes the prepared ones ready. */
    public void close(Map<StorageId, Long> epochs) throws IOException, InterruptedException, StorageInitException {
        try (StorageTransfer transfer = transfer()) {
            transfer.hold(epochs);
            CellRecord closed = tell(StorageCalls.CLOSE_PATH, StorageCalls.close(ids, transfer.places()));
            transfer.fill(closed, PATIENCE);
        }
    }

    /**
     * Refuses unless this host finds the cell on the next storages. Returns whether its agent will accept them on a
     * reload; that of an armed host always will.
     */
    public boolean admit() throws IOException, InterruptedException, StorageInitException {
        CellRecord record;
        try (StorageTransfer transfer = transfer()) {
            record = transfer.nextRecord();
        }
        if (known().filter(this::names).isEmpty() && new RunDirectory(config.run()).isArmed()) {
            tell(StorageCalls.RECORD_PATH, StorageCalls.record(record));
        }
        return known().filter(this::names).isPresent();
    }

    /** Repeats the request until the agent has accepted it, and has stored a record that names the next storages. */
    private CellRecord tell(String path, JsonObject request) throws IOException, InterruptedException {
        try (AgentPages pages = new AgentPages(config)) {
            Obstacle.awaitGone(PATIENCE, () -> {
                JsonObject answer = pages.ask(path, request);
                String code = answer.getString("code");
                if (code != null && !PASSING.contains(code)) {
                    throw new StartException(answer.getString("detail"));
                }
                return code == null && known().filter(this::names).isPresent()
                        ? Optional.empty()
                        : Optional.of(answer.getString("detail", "the agent has not stored the record"));
            });
        }
        return known().filter(this::names).orElseThrow();
    }

    private boolean names(CellRecord record) {
        return StorageList.of(record).names(ids);
    }

    private StorageTransfer transfer() {
        return new StorageTransfer(
                config.cell(), next, Secrets.macKeys(config.security()), Natives.directory(), config.run());
    }

    private Optional<CellRecord> known() throws IOException {
        if (!new RunDirectory(config.run()).hadAgent()) {
            return Optional.empty();
        }
        try (TmpfsState state = TmpfsState.open(config.run(), new KernelBoot().bootId(), observation -> {})) {
            return state.loadRecord();
        }
    }
}
