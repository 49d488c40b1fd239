package io.quorumfence.agent.vm;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Steps recovery with real files for its catalog, and without a hypervisor or peers that answer. */
final class Replica {

    final Map<VmId, String> names = new HashMap<>();
    final List<String> written = new ArrayList<>();
    int mostDeletedAtOnce;
    int failingSaves;
    long nowNs;
    private final RecoveryCore core;
    private final HostRecovery recovery;
    private final Path directory;

    /** Loads the directory. */
    Replica(RecoveryCore core, Path directory) {
        this.core = core;
        this.directory = directory;
        recovery = new HostRecovery(core, "process");
        step(new HostInput.Started());
    }

    <T> T call(Function<RecoveryCore, T> question) {
        return question.apply(core);
    }

    /** Changes the core, and saves it. */
    void run(Consumer<RecoveryCore> change) {
        change.accept(core);
        step(new HostInput.Tick());
    }

    BeatMarks marks() {
        return recovery.published().marks();
    }

    Catalog.Changes all() {
        return core.catalog.entries().since(0);
    }

    void step(HostInput input) {
        recovery.step(input, () -> new Scan.Cell(Optional.empty(), Set.of(), true), nowNs)
                .forEach(this::carryOut);
    }

    @SuppressWarnings("unchecked")
    private <R> void carryOut(Call<R> call) {
        if (call.command() instanceof HostCommand.SaveCatalog && failingSaves > 0) {
            failingSaves--;
            step(call.failed(Call.Failure.of("No space left on device")));
            return;
        }
        try {
            result(call.command()).ifPresent(result -> step(call.succeeded((R) result)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<Object> result(HostCommand<?> command) throws IOException {
        if (command instanceof HostCommand.FindCatalog) {
            return Optional.of(true);
        } else if (command instanceof HostCommand.Inherit) {
            return Optional.of(new HostCommand.Inherited(HostCommand.Stops.NONE, List.of(), List.of(), List.of()));
        } else if (command instanceof HostCommand.ListCatalog) {
            return Optional.of(ReplicaFiles.listCatalog(directory));
        } else if (command instanceof HostCommand.LoadCatalog load) {
            return Optional.of(ReplicaFiles.loadCatalog(directory, load));
        } else if (command instanceof HostCommand.SaveCatalog save) {
            ReplicaFiles.saveCatalog(directory, save);
            mostDeletedAtOnce = Math.max(mostDeletedAtOnce, save.obsolete().size());
            written.addAll(save.files().keySet());
            return Optional.of(HostCommand.Done.DONE);
        } else if (command instanceof HostCommand.LearnNames learn) {
            learn.entries()
                    .forEach(entry -> names.put(entry.vm(), entry.profile().name()));
            return Optional.of(HostCommand.Done.DONE);
        } else if (command instanceof HostCommand.ReportBug report) {
            throw new IllegalStateException(report.bug());
        }
        return Optional.empty();
    }
}
