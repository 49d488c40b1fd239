package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.wire.MacKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;

/**
 * SIGHUP: reads the configuration again. A wrong one is refused by name and the old stays in force; with a right one
 * the process ends, and its supervisor starts the next one, which costs a renewal and no VM.
 */
public final class Reload {
    private static final Logger LOG = LoggerFactory.getLogger(Reload.class);

    private Reload() {}

    /**
     * What this process knows of the cell.
     *
     * @param capacity how many hosts the storages have room for
     */
    public record Seen(Optional<CellRecord> record, int capacity) {}

    public static void on(
            Supplier<AgentConfigFile.Explained> read, CellConfig inForce, MacKeys keys, Supplier<Seen> seen) {
        Signal.handle(new Signal("HUP"), signal -> reload(read, inForce, keys, seen, () -> System.exit(0)));
    }

    /**
     * @param inForce what this process runs with
     * @param keys what it writes and reads with
     * @param seen asked when a configuration could be read
     * @param end ends the process; not called for a configuration that is wrong
     */
    public static void reload(
            Supplier<AgentConfigFile.Explained> read,
            CellConfig inForce,
            MacKeys keys,
            Supplier<Seen> seen,
            Runnable end) {
        try {
            AgentConfigFile.Explained next = read.get();
            AgentConfig config = next.config();
            Optional<String> misfit = misfit(config.cell(), inForce, seen.get());
            if (misfit.isPresent()) {
                LOG.error(
                        "reload refused, the current configuration stays in force: {}; the restarted "
                                + "agent could not renew its lease, and a host with VMs would be reset",
                        misfit.get());
                return;
            }
            StartConfig.checked(next);
            if (!Secrets.macKeys(config.security()).knows(keys.writing())) {
                LOG.error(
                        "reload refused, the current configuration stays in force: the storages use MAC "
                                + "key {}, which security does not list; keep its file in "
                                + "security.acceptedMacKeyFiles until `qf-agent record rekey` has run",
                        keys.writing().name());
                return;
            }
        } catch (RuntimeException e) {
            LOG.error("reload refused, the current configuration stays in force: {}", e.getMessage());
            return;
        }
        LOG.info("reload: the configuration is valid; the agent restarts with it");
        end.run();
    }

    /**
     * The record names members and storages, and a host that names others counts nowhere (rule 14). Hosts that are to
     * come may stand behind its members: that is how one is added (decision 0120).
     */
    public static Optional<String> misfit(CellConfig next, CellConfig inForce, Seen seen) {
        if (!next.cell().equals(inForce.cell())
                || !next.host().equals(inForce.host())
                || !(next.storageIds().equals(inForce.storageIds()) || isNamed(next.storageIds(), seen.record()))) {
            return Optional.of("cell, host or storages differ from those of the running agent");
        }
        List<HostId> hosts = next.hosts();
        CellRecord record =
                seen.record().orElseGet(() -> CellRecord.first(inForce.cell(), inForce.hosts(), inForce.storageIds()));
        if (!record.leads(hosts)) {
            return Optional.of("members are " + hosts + " and must begin with those of the cell record, "
                    + record.members() + "; a removed host keeps its place, with 'removed: true'");
        }
        if (hosts.size() > seen.capacity()) {
            return Optional.of(
                    "members has " + hosts.size() + " hosts, but the storages have room for " + seen.capacity());
        }
        return next.members().stream()
                .filter(member -> member.removed() && !isOut(member.host(), seen.record()))
                .findFirst()
                .map(member -> "members marks " + member.host()
                        + " as removed, but the cell record does not; first run qf cell remove-host " + member.host()
                        + " --why TEXT");
    }

    /** Whether the cell has changed to these storages, or has just closed them (rule 22). */
    private static boolean isNamed(List<StorageId> storages, Optional<CellRecord> record) {
        return record.map(StorageList::of)
                .filter(list -> list.names(storages) || list.hasClosed(storages))
                .isPresent();
    }

    private static boolean isOut(HostId host, Optional<CellRecord> record) {
        return record.filter(
                        known -> known.retired().contains(host) && known.gone().contains(host))
                .isPresent();
    }
}
