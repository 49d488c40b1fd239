package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.definition.FirmwareHistory;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Lifetime;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the catalog on the local disk for a power loss of the whole cell, with one file for each entry. */
public final class CatalogFiles {

    /** The one file that holds {@link Copies}. An older agent would read a {@code .json} file as an entry. */
    public static final String COPIES = "local-definitions";

    private static final String PROGRESS = "progress.json";

    /** Lists the VMs as of the last time that some were forgotten. A lost file must not pass for a forgotten VM. */
    public static final String KEPT = "kept-vms";

    private static final long RETRY_NS = 10 * Agenda.SECOND;
    private static final Pattern OF_A_VM = Pattern.compile("(?:vm|policy|origin)-(" + VmId.FORM + ")\\.json");

    /** @param firmware null from 0.6 */
    public record Copies(List<LocalCopy> copies, @Nullable List<FirmwareHistory.Note> firmware) {}

    public record Kept(List<VmId> vms) {}

    private final Agenda agenda;
    private final RecoveryCore core;
    private final Catalog catalog;
    private final RecurringJob job;
    private final Set<String> onDisk = new HashSet<>();

    /** What the files held, until the first pass over the catalog has written those that differ. */
    private Map<String, Bundle> loaded = new HashMap<>();

    private Catalog progress = new Catalog();
    private boolean isWhole;
    private boolean hasKept;
    private boolean hasObsolete;
    private long pagesRead;
    private long saved;
    private long savedRevision;

    CatalogFiles(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
        job = agenda.watch(new RecurringJob("keep the VM catalog on its disk"), null, AlertCode.JOURNAL_STUCK);
        catalog = core.catalog.entries();
    }

    /** Merges what the disk holds, and then saves each change. After a failure it begins anew. */
    void keep(Runnable done) {
        Consumer<Call.Failure> failed = failure -> {
            job.failed(failure.why(), agenda.nowNs);
            agenda.after(RETRY_NS, () -> keep(done));
        };
        progress = new Catalog();
        loaded = new HashMap<>();
        isWhole = true;
        hasKept = false;
        saved = 0;
        savedRevision = 0;
        job.due(agenda.nowNs);
        agenda.issue(
                new HostCommand.ListCatalog(),
                names -> {
                    onDisk.addAll(names);
                    Comparator<String> order = Comparator.comparing(name ->
                            name.equals(COPIES) ? -2 : List.of(KEPT, PROGRESS).indexOf(name));
                    load(names.stream().sorted(order).toList(), done, failed);
                },
                failed);
    }

    /** Whether the file says something about those saved before it, which must then be on the disk first. */
    public static boolean followsEarlierFiles(String name) {
        return List.of(COPIES, KEPT, PROGRESS).contains(name);
    }

    long pagesRead() {
        return pagesRead;
    }

    private void load(List<String> names, Runnable done, Consumer<Call.Failure> failed) {
        if (names.isEmpty()) {
            done.run();
            saveChanges(failed);
            return;
        }
        int count = Math.min(Catalog.PAGE_ROWS, names.size());
        agenda.issue(
                new HostCommand.LoadCatalog(names.subList(0, count)),
                files -> {
                    pagesRead++;
                    job.progressed(agenda.nowNs);
                    files.forEach(this::merge);
                    load(names.subList(count, names.size()), done, failed);
                },
                failed);
    }

    /** The other agents have the entry of a damaged file too, and send it unless this host claims to have it. */
    private void merge(String name, Optional<Record> content) {
        isWhole &= content.isPresent() || name.equals(COPIES);
        if (content.orElse(null) instanceof Copies file) {
            core.stored.remember(file.copies);
            core.firmware.remember(Objects.requireNonNullElse(file.firmware, List.of()));
        } else if (content.orElse(null) instanceof Kept file) {
            hasKept = true;
            isWhole &= file.vms.stream().allMatch(catalog::hasRow);
        } else if (content.orElse(null) instanceof Bundle bundle && (!name.equals(PROGRESS) || isTrue(bundle))) {
            core.catalog.merge(bundle);
            if (!name.equals(PROGRESS)) {
                loaded.put(name, bundle);
            } else if (bundle.sync() != null) {
                progress.merge(bundle.sync());
            }
        }
    }

    /** Whether the disk has all that this file of progress claims. */
    private boolean isTrue(Bundle claims) {
        Catalog.Lifetimes lifetimes =
                claims.sync() == null ? null : claims.sync().lives();
        boolean hasForgotten =
                lifetimes != null && lifetimes.forgotten().stream().anyMatch(row -> row.stamp() > 0);
        return isWhole && (hasKept || !hasForgotten);
    }

    private void saveChanges(Consumer<Call.Failure> failed) {
        if (!hasChanges()) {
            job.rest();
        }
        agenda.await(this::hasChanges, Agenda.YEARS, () -> Agenda.orElse(() -> save(failed), failed));
    }

    private boolean hasChanges() {
        return catalog.sequence() != saved || core.copiesRevision() != savedRevision || hasObsolete;
    }

    private void save(Consumer<Call.Failure> failed) {
        job.due(agenda.nowNs);
        HostCommand.SaveCatalog page = nextPage();
        boolean isLast = saved == catalog.sequence();
        agenda.issue(
                page,
                done -> {
                    job.progressed(agenda.nowNs);
                    if (isLast) {
                        job.rest();
                    }
                    saveChanges(failed);
                },
                failed);
    }

    private HostCommand.SaveCatalog nextPage() {
        Catalog.Page page = catalog.page(saved);
        saved = page.next();
        Catalog.Sync sync = Objects.requireNonNull(page.changes().sync());
        Catalog.Lifetimes lifetimes = Objects.requireNonNull(sync.lives());
        Map<String, Record> files = new LinkedHashMap<>();
        rowFiles(page.changes(), sync).forEach((name, bundle) -> {
            Bundle before = loaded.put(name, bundle);
            if (before == null || !before.hasRowsOf(bundle)) {
                files.put(name, bundle);
            }
        });
        if (!page.changes().isPartial()) {
            loaded = new HashMap<>();
        }
        if (core.copiesRevision() != savedRevision) {
            savedRevision = core.copiesRevision();
            files.put(COPIES, new Copies(core.stored.all(), core.firmware.all()));
        }
        List<Lifetime> kept = lifetimes.kept();
        if (kept != null) {
            files.put(KEPT, new Kept(kept.stream().map(Lifetime::vm).toList()));
        }
        // Written last, so that it goes only as far as the entries on the disk.
        long before = progress.sequence();
        Catalog.Lifetimes forgotten = new Catalog.Lifetimes(List.of(), lifetimes.forgotten(), null);
        progress.merge(new Catalog.Sync(List.of(), sync.reached(), sync.omitted(), sync.spread(), forgotten, null));
        if (progress.sequence() != before) {
            files.put(
                    PROGRESS,
                    new Bundle(
                            List.of(), List.of(), List.of(), progress.since(0).sync()));
        }
        onDisk.addAll(files.keySet());
        // Only once the files say what is forgotten, and so few at a time that no change waits for long.
        hasObsolete |= kept != null;
        List<String> obsolete = List.of();
        if (hasObsolete && !page.changes().isPartial()) {
            obsolete = onDisk.stream()
                    .filter(this::isObsolete)
                    .limit(Catalog.PAGE_ROWS)
                    .toList();
            hasObsolete = obsolete.size() == Catalog.PAGE_ROWS;
        }
        obsolete.forEach(onDisk::remove);
        return new HostCommand.SaveCatalog(files, obsolete);
    }

    private Map<String, Bundle> rowFiles(Catalog.Changes changes, Catalog.Sync sync) {
        Map<String, Bundle> files = new LinkedHashMap<>();
        Stream.of(
                        changes.vms().stream().map(VmEntry::vm),
                        sync.announced().stream().map(Catalog.Change::vm),
                        sync.begun().stream().map(Lifetime::vm),
                        changes.storedVms().stream().map(StoredVm::vm))
                .flatMap(Function.identity())
                .forEach(vm -> files.computeIfAbsent(nameOf(vm), name -> core.catalog.bundle(List.of(vm), null)));
        for (Catalog.Policy policy : changes.policies()) {
            files.put(nameOf(policy), new Bundle(List.of(), List.of(policy), List.of(), null));
        }
        for (Catalog.Drain drain : changes.drains()) {
            files.put("drain-" + drain.host() + ".json", new Bundle(List.of(), List.of(), List.of(drain), null));
        }
        for (VmOrigin origin : Objects.requireNonNull(changes.origins())) {
            files.put("origin-" + origin.vm() + ".json", Bundle.of(origin));
        }
        return files;
    }

    public static String nameOf(VmId vm) {
        return "vm-" + vm + ".json";
    }

    public static String nameOf(Catalog.Policy row) {
        return "policy-" + row.vm() + ".json";
    }

    private boolean isObsolete(String name) {
        Matcher file = OF_A_VM.matcher(name);
        return file.matches() && !catalog.hasRow(VmId.of(file.group(1)));
    }
}
