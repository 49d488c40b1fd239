package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.HostCatalog;
import io.quorumfence.agent.recovery.core.LocalCopy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.StoredVm;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Recovery on one host across its agent's processes: the catalog on its disk, and the calls that reach it. */
final class SimRecoveryAgent {
    private static final long SOON_NS = 50 * SimCell.MILLI;

    /** What the host's disk holds. */
    record Files(Bundle catalog, @Nullable List<LocalCopy> copies) {
        static final Files NONE = new Files(Bundle.of(List.of()), null);
    }

    final SimHost host;
    final Map<VmId, SimMigrations.Note> migrationNotes = new TreeMap<>();
    boolean areFeedsStalled;
    Files files = Files.NONE;

    private final SimRecovery recovery;
    private @Nullable SimRecoveryProcess process;
    private long savedSequence;
    private long savedRevision;
    private long scanDueNs;

    SimRecoveryAgent(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
    }

    /** The present process, which may be paused. A new one begins with what the disk holds. */
    Optional<SimRecoveryProcess> present() {
        if (!host.agent.isUp()) {
            return Optional.empty();
        }
        if (process == null || process.number != host.agent.process()) {
            process = new SimRecoveryProcess(host, recovery);
            process.core.catalog().merge(files.catalog);
            Optional.ofNullable(files.copies).ifPresent(process.core::remember);
            savedSequence = process.core.catalog().entries().sequence();
            savedRevision = 0;
            process.marks = process.core.catalog().marks();
            process.migrations.adopt();
            recovery.stops.adopt(process);
        }
        return Optional.of(process);
    }

    Optional<SimRecoveryProcess> awake() {
        return host.agent.isResponsive() ? present() : Optional.empty();
    }

    /** Writes what has changed to the disk, and wakes the peers' long polls. */
    void save(SimRecoveryProcess from) {
        if (from.core.copiesRevision() != savedRevision) {
            savedRevision = from.core.copiesRevision();
            files = new Files(files.catalog, from.core.copies());
        }
        HostCatalog catalog = from.core.catalog();
        if (catalog.entries().sequence() != savedSequence) {
            savedSequence = catalog.entries().sequence();
            Catalog.Changes all = catalog.entries().since(0);
            Bundle saved = new Bundle(
                    all.vms().stream()
                            .flatMap(entry -> catalog.find(entry.vm()).stream())
                            .toList(),
                    all.policies(),
                    all.drains(),
                    all.sync(),
                    all.origins(),
                    catalog.bundle(all.storedVms().stream().map(StoredVm::vm).toList(), null)
                            .stored());
            files = new Files(saved, files.copies);
            recovery.followSoon();
        }
    }

    void now(Consumer<SimRecoveryProcess> action) {
        awake().ifPresent(running -> {
            action.accept(running);
            save(running);
        });
    }

    void scanSoon() {
        if (host.cell.time.nowNs() >= scanDueNs) {
            scanDueNs = host.cell.time.nowNs() + SOON_NS;
            host.after(SOON_NS, () -> now(SimRecoveryProcess::scan));
        }
    }

    /** A call from a peer or a coordinator. It is lost if the agent does not answer at once. */
    <T> void call(int from, Function<SimRecoveryProcess, T> question, Consumer<T> answered) {
        SimNetwork network = host.cell.network;
        network.call(
                from,
                host.index,
                () -> now(running -> {
                    T answer = question.apply(running);
                    network.answer(host.index, from, () -> answered.accept(answer));
                }));
    }

    /** Whether the other host is off, and {@code qf status} on this one says that it is suspected. */
    boolean considersDead(SimHost other) {
        return !other.powered
                && awake().filter(running -> running.view().suspects().contains(other.id))
                        .isPresent();
    }

    /** Answers the hook as StartGuard does. The hook refuses by itself if no answer comes within its deadline. */
    void guard(VmId vm, boolean incoming, Runnable passes, Runnable refuses) {
        guard(vm, incoming, 0, passes, refuses);
    }

    private void guard(VmId vm, boolean incoming, long waitedNs, Runnable passes, Runnable refuses) {
        SimRecoveryProcess running = awake().orElse(null);
        if (waitedNs >= host.config.hook().deadline().toNanos()) {
            refuses.run();
        } else if (running == null
                || (running.core.dependsOnPeers(vm)
                        && !running.hasNews()
                        && waitedNs < SimRecoveryProcess.NEWS_WAIT_NS)) {
            host.after(SOON_NS, () -> guard(vm, incoming, waitedNs + SOON_NS, passes, refuses));
        } else {
            running.core
                    .startRefusal(vm, incoming, running.view())
                    .ifPresentOrElse(
                            why -> {
                                host.note("definition-superseded: " + why);
                                refuses.run();
                            },
                            () -> {
                                recovery.domains(host).passedGuard(vm);
                                passes.run();
                            });
        }
    }
}
