package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.LocalCopy;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Keeps the catalog on the local disk for a power loss of the whole cell, with one file for each entry. */
public final class CatalogFiles {

    /** The one file that holds {@link Copies}. An older agent would read a {@code .json} file as an entry. */
    public static final String COPIES = "local-definitions";

    private static final String PROGRESS = "progress.json";
    private static final long RETRY_NS = 10 * Agenda.SECOND;

    public record Copies(List<LocalCopy> copies) {}

    private final Agenda agenda;
    private final RecoveryCore core;
    private final Catalog catalog;
    private Catalog progress = new Catalog();
    private long saved;
    private long savedRevision;

    CatalogFiles(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
        catalog = core.catalog().entries();
    }

    /** Merges what the disk holds, and then saves each change. After a failure it begins anew. */
    void keep(Runnable loaded) {
        Consumer<Call.Failure> failed = failure -> {
            agenda.warn("recovery cannot keep its catalog in " + failure.why() + "; next attempt in 10 s");
            agenda.after(RETRY_NS, () -> keep(loaded));
        };
        agenda.issue(
                new HostCommand.LoadCatalog(),
                files -> {
                    merge(files);
                    loaded.run();
                    saveChanges(failed);
                },
                failed);
    }

    /** The other agents have the entry of a damaged file too, and send it unless this host claims to have it. */
    private void merge(Map<String, Optional<Record>> files) {
        boolean wasEmpty = catalog.sequence() == 0;
        boolean isWhole = files.values().stream().allMatch(Optional::isPresent);
        progress = new Catalog();
        savedRevision = 0;
        files.forEach((name, content) -> {
            if (content.orElse(null) instanceof Copies file) {
                core.remember(file.copies);
            } else if (content.orElse(null) instanceof Bundle bundle && (isWhole || !name.equals(PROGRESS))) {
                core.catalog().merge(bundle);
                if (name.equals(PROGRESS) && bundle.sync() != null) {
                    progress.merge(bundle.sync());
                }
            }
        });
        saved = wasEmpty ? catalog.sequence() : 0;
    }

    private void saveChanges(Consumer<Call.Failure> failed) {
        agenda.await(
                () -> catalog.sequence() != saved || core.copiesRevision() != savedRevision,
                Agenda.YEARS,
                () -> agenda.issue(new HostCommand.SaveCatalog(changedFiles()), done -> saveChanges(failed), failed));
    }

    private Map<String, Record> changedFiles() {
        Catalog.Changes changes = catalog.since(saved);
        saved = catalog.sequence();
        Catalog.Sync sync = Objects.requireNonNull(changes.sync());
        Map<String, Record> files = new LinkedHashMap<>();
        Stream.of(
                        changes.vms().stream().map(VmEntry::vm),
                        sync.announced().stream().map(Catalog.Change::vm),
                        changes.storedVms().stream().map(StoredVm::vm))
                .flatMap(Function.identity())
                .forEach(vm -> files.computeIfAbsent("vm-" + vm + ".json", name -> entry(vm)));
        for (Catalog.Policy policy : changes.policies()) {
            files.put("policy-" + policy.vm() + ".json", new Bundle(List.of(), List.of(policy), List.of(), null));
        }
        for (Catalog.Drain drain : changes.drains()) {
            files.put("drain-" + drain.host() + ".json", new Bundle(List.of(), List.of(), List.of(drain), null));
        }
        for (VmOrigin origin : Objects.requireNonNull(changes.origins())) {
            files.put("origin-" + origin.vm() + ".json", Bundle.of(origin));
        }
        if (core.copiesRevision() != savedRevision) {
            savedRevision = core.copiesRevision();
            files.put(COPIES, new Copies(core.copies()));
        }
        // Written last, so that it goes only as far as the entries on the disk.
        long before = progress.sequence();
        progress.merge(new Catalog.Sync(List.of(), sync.reached(), sync.omitted(), sync.spread()));
        if (progress.sequence() != before) {
            files.put(PROGRESS, new Bundle(List.of(), List.of(), List.of(), progress.since(0).sync()));
        }
        return files;
    }

    private Bundle entry(VmId vm) {
        List<Catalog.Change> latest = catalog.latestChange(vm).stream().toList();
        return core.catalog().bundle(List.of(vm), new Catalog.Sync(latest, List.of(), List.of()));
    }
}
