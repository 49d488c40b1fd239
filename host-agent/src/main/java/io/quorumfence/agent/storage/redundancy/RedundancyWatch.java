package io.quorumfence.agent.storage.redundancy;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.disk.DrbdRedundancy;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.storage.EtcdRedundancy;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.Redundancy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Keeps asking each storage that runs on this host whether it can spare the host for a reboot. Thread-safe. */
public final class RedundancyWatch {
    private static final long PAUSE_S = 10;

    /** An older answer is from before a question that hangs, so it says nothing about the present. */
    private static final long STALE_NS = TimeUnit.SECONDS.toNanos(3 * PAUSE_S);

    private record Answer(Redundancy redundancy, long atNs, boolean hasFailed) {}

    private final List<HostedStorage> storages;
    private final LongSupplier clockNs;
    private final Map<HostedStorage, Answer> answers = new ConcurrentHashMap<>();

    RedundancyWatch(List<HostedStorage> storages, LongSupplier clockNs) {
        this.storages = List.copyOf(storages);
        this.clockNs = clockNs;
    }

    /** Returns at once. The demo's hosts share one machine, so nothing that runs there is theirs. */
    public static RedundancyWatch start(AgentConfig config) {
        RedundancyWatch watch = new RedundancyWatch(
                config.vms().driver() == AgentConfig.Driver.LIBVIRT ? storages(config) : List.of(), System::nanoTime);
        for (HostedStorage storage : watch.storages) {
            Periodic.every("redundancy-" + storage.name(), Duration.ofSeconds(PAUSE_S), () -> watch.ask(storage))
                    .runNow();
        }
        return watch;
    }

    private static List<HostedStorage> storages(AgentConfig config) {
        CephDaemons daemons = new CephDaemons(Path.of("/"));
        CephRedundancy ceph = new CephRedundancy(CephRedundancy.Login.of(config));
        DrbdRedundancy drbd = new DrbdRedundancy();
        List<HostedStorage> all = new ArrayList<>(List.of(
                new HostedStorage(CephRedundancy.NAME, () -> !daemons.find().isEmpty(), () -> ceph.ask(daemons.find())),
                new HostedStorage(DrbdRedundancy.NAME, drbd::isHere, drbd::ask)));
        config.cell().storages().forEach(spec -> {
            if (spec.remote().orElse(null) instanceof RemoteStorage.Etcd remote) {
                EtcdRedundancy etcd = new EtcdRedundancy(remote);
                all.add(new HostedStorage(
                        EtcdRedundancy.NAME,
                        etcd::isHere,
                        () -> etcd.ask().map(answer -> answer.holdingOnly(spec.id()))));
            }
        });
        return all;
    }

    /** Does not block. */
    public List<Redundancy> latest() {
        long nowNs = clockNs.getAsLong();
        return storages.stream()
                .flatMap(storage -> Optional.ofNullable(answers.get(storage)).stream())
                .map(answer -> answer.hasFailed() || nowNs - answer.atNs() < STALE_NS
                        ? answer.redundancy()
                        : Redundancy.unknown(answer.redundancy().storage(), ""))
                .toList();
    }

    /** Blocks. A single failure, as while a daemon restarts, has no reason yet and so raises no alert. */
    void ask(HostedStorage storage) {
        long nowNs = clockNs.getAsLong();
        try {
            Optional<Redundancy> found = Optional.empty();
            if (storage.isHere().getAsBoolean()) {
                answers.putIfAbsent(storage, new Answer(Redundancy.unknown(storage.name(), ""), nowNs, false));
                found = storage.question().call();
            }
            found.ifPresentOrElse(
                    redundancy -> answers.put(storage, new Answer(redundancy, clockNs.getAsLong(), false)),
                    () -> answers.remove(storage));
        } catch (Exception e) {
            String why = e instanceof IOException ? String.valueOf(e.getMessage()) : Causes.of(e);
            answers.compute(
                    storage,
                    (key, before) -> new Answer(
                            Redundancy.unknown(storage.name(), before != null && before.hasFailed() ? why : ""),
                            nowNs,
                            true));
        }
    }
}
