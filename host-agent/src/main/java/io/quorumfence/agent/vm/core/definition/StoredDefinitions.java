package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.LocalCopy.Lineage;
import io.quorumfence.agent.vm.core.catalog.LocalCopy.Standing;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.definition.DefinitionJudge.Finding;
import io.quorumfence.agent.vm.core.definition.DefinitionJudge.Verdict;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows the definitions that this host has stored, and acts on the {@link DefinitionJudge}'s verdict on each. */
public final class StoredDefinitions {
    private static final long CHOICE_NS = TimeUnit.SECONDS.toNanos(15);

    /** The hook does not get the text that libvirt has stored. */
    private static final String UNKNOWN_DIGEST = "?";

    /** An operator has stored this definition with {@code qf}. No scan would notice one that is unchanged. */
    private record Choice(String digest, boolean isForced, long atNs) {}

    /** What a scan's work on a definition depends on. */
    private record Inputs(Stored stored, @Nullable LocalCopy copy, Optional<VmEntry> entry, StoredVm row) {}

    /** The inputs with which a scan last found nothing to do. A host may have a thousand stopped VMs. */
    private final Map<VmId, Inputs> atRest = new HashMap<>();

    private final Set<VmId> reportedDeleted = new HashSet<>();
    private final Map<VmId, Choice> choices = new TreeMap<>();
    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final OwnerActs acts;
    private final Arrivals arrivals;
    private final DefinitionJudge judge;
    private final DefinitionChanges changes;
    private final LeftImages left;
    private final Map<VmId, LocalCopy> copies = new TreeMap<>();

    /** The copies from before {@link #storing}, while those starts last. */
    private final Map<VmId, Optional<LocalCopy>> replaced = new TreeMap<>();
    /** Whether the copies go back to an earlier scan. Until then, nothing shows that a definition is new. */
    private boolean hasPast;

    private long revision;

    public StoredDefinitions(HostId self, UUID bootId, HostCatalog catalog, OwnerActs acts) {
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
        this.acts = acts;
        arrivals = new Arrivals(catalog);
        left = new LeftImages(self, catalog.entries());
        judge = new DefinitionJudge(self, bootId, catalog, left);
        changes = new DefinitionChanges(bootId, catalog, left);
    }

    public LeftImages leftImages() {
        return left;
    }

    /** While the disk is full the file is loaded again and again, and lists copies that are long gone. */
    public void remember(List<LocalCopy> saved) {
        if (!hasPast) {
            saved.forEach(copy -> copies.putIfAbsent(copy.vm(), copy));
            changes.remember(saved);
        }
        hasPast = true;
    }

    public List<LocalCopy> all() {
        return List.copyOf(copies.values());
    }

    public long revision() {
        return revision;
    }

    public Optional<LocalCopy> find(VmId vm) {
        return Optional.ofNullable(copies.get(vm));
    }

    public void choose(VmId vm, String digest, boolean isForced, long nowNs) {
        choices.put(vm, new Choice(digest, isForced, nowNs));
    }

    /** The VMs whose choice has not taken effect yet. Whoever puts one into effect removes it. */
    public Set<VmId> chosen() {
        return choices.keySet();
    }

    /** A choice that goes back to an image which the VM has left counts only if it is forced. */
    public boolean isChosen(VmId vm, Scan scan) {
        Stored stored = scan.stored().get(vm);
        Choice choice = choices.get(vm);
        return stored != null
                && choice != null
                && choice.digest.equals(stored.digest())
                && (choice.isForced
                        || (!left.lacksAnswer(vm, stored.disks())
                                && left.ofDefinition(vm, stored.disks()).isEmpty()));
    }

    /** Current if this host knows of no definition, unless it is behind. */
    public Verdict verdict(VmId vm) {
        return find(vm).map(judge::of).or(() -> judge.behind(vm, false)).orElse(Verdict.CURRENT);
    }

    private boolean isCurrent(LocalCopy copy) {
        return judge.of(copy).is(Finding.CURRENT);
    }

    /** Whether the verdict is about the definition with this digest. */
    public boolean hasNoted(VmId vm, String digest) {
        return find(vm).filter(copy -> copy.digest().equals(digest)).isPresent();
    }

    boolean hasNewerEdit(VmEntry entry) {
        return find(entry.vm()).filter(copy -> copy.isEditOf(entry)).isPresent();
    }

    /** Whether the next scan replaces or holds the entry, as when that has only just come back to a restored host. */
    public boolean hasUnpublishedEdit(VmEntry entry) {
        Machine machine = entry.machine();
        return machine != null
                && machine.home().equals(self)
                && find(entry.vm())
                        .filter(copy -> !copy.digest().equals(machine.stored()))
                        .filter(copy -> isCurrent(copy)
                                || (judge.of(copy).isDoubt()
                                        && !copy.lineageOrNone().reported()))
                        .isPresent();
    }

    /** Recovery has defined a stopped VM here. */
    public void received(VmId vm, Machine machine) {
        noteOwnDefinition(vm, machine, Standing.SPARE, 0);
    }

    private void noteOwnDefinition(VmId vm, Machine machine, Standing standing, long run) {
        Stored stored = new Stored("", machine.stored(), machine.disks(), false);
        Lineage lineage = changes.lineage(vm, copies.get(vm), stored, true, true);
        copies.put(vm, new LocalCopy(vm, machine.stored(), machine.disks(), standing, run, "", bootId, null, lineage));
        revision++;
    }

    private void note(LocalCopy copy) {
        copies.put(copy.vm(), copy);
        changes.noted(copy.vm());
    }

    public boolean runsInThisBoot(LocalCopy copy) {
        return copy.runsIn(bootId);
    }

    /** Whether the loss of this definition shows that its owner has deleted the VM. */
    boolean isDeletion(LocalCopy copy) {
        return copy.bootId().equals(bootId) && !judge.of(copy).isDoubt();
    }

    public void listed(Map<VmId, Stored> stored) {
        Set<VmId> changed = new HashSet<>(copies.keySet());
        changed.addAll(stored.keySet());
        changed.removeIf(
                vm -> stored.containsKey(vm) && hasNoted(vm, stored.get(vm).digest()));
        changes.watchBegins(stored, changed);
    }

    public void scanFailed() {
        changes.scanFailed();
    }

    /** Call it before the scan's VMs are published, while the catalog still says where they come from. */
    public void noteArrivals(Scan scan, Jobs jobs) {
        scan.active()
                .forEach((vm, active) -> catalog.entries()
                        .vm(vm)
                        .filter(entry -> !entry.home().equals(self)
                                && !jobs.hasOvertaken(vm, scan)
                                && !scan.cell().ignores(vm))
                        .ifPresent(entry -> {
                            if (active.migrated()) {
                                arrivals.migrates(entry, scan.cell().hookEnforces());
                                // The VM may be here before the news of its last snapshot.
                                find(vm).ifPresent(arrivals::meetsOutdated);
                            } else {
                                noteIfOutdated(vm);
                            }
                        }));
    }

    private void noteIfOutdated(VmId vm) {
        find(vm).filter(copy -> !isCurrent(copy)).ifPresent(arrivals::meetsOutdated);
    }

    public void scan(Scan scan, Jobs jobs, Map<VmId, State> ends, List<HostAction> out) {
        choices.values().removeIf(choice -> scan.begunNs() - choice.atNs > CHOICE_NS);
        choices.keySet().removeIf(scan.active()::containsKey);
        changes.scanBegins(scan);
        left.forgetObsolete();
        atRest.keySet().retainAll(scan.stored().keySet());
        reportedDeleted.retainAll(scan.stored().keySet());
        List<LocalCopy> before = all();
        for (LocalCopy copy : before) {
            VmId vm = copy.vm();
            // A start that comes to nothing must not hide an undefine.
            boolean isOpen = scan.active().containsKey(vm)
                    ? !scan.active().get(vm).settled()
                    : scan.ended().containsKey(vm) && !ends.containsKey(vm);
            if (!scan.stored().containsKey(vm) && !jobs.hasOvertaken(vm, scan) && !isOpen) {
                copies.remove(vm);
                if (!scan.active().containsKey(vm) && !scan.hasMigrated(vm)) {
                    acts.undefined(vm, isDeletion(copy), out);
                }
            }
        }
        if (!hasPast) {
            // An older agent took no notice of an undefine.
            catalog.entries().wanted().stream()
                    .filter(entry -> entry.state() != State.RUNNING
                            && entry.at().bootId().equals(bootId))
                    .map(VmEntry::vm)
                    .filter(vm -> !scan.stored().containsKey(vm)
                            && !scan.active().containsKey(vm)
                            && !jobs.hasOvertaken(vm, scan))
                    .forEach(vm -> acts.undefined(vm, true, out));
        }
        new TreeMap<>(scan.stored()).forEach((vm, stored) -> {
            if (jobs.hasOvertaken(vm, scan)) {
                return;
            }
            if (!scan.active().containsKey(vm)) {
                inactive(scan, vm, stored, ends.get(vm), out);
            } else if (scan.active().get(vm).settled()) {
                running(vm, stored);
            }
        });
        arrivals.scan(scan, jobs, out);
        if (!hasPast || !before.equals(all())) {
            revision++;
        }
        hasPast = true;
        catalog.forgetDeleted(scan.stored()::containsKey, scan.begunNs());
    }

    /** Most scans find a running VM as the last one did. */
    private void running(VmId vm, Stored stored) {
        LocalCopy before = copies.get(vm);
        Inputs inputs = new Inputs(
                stored, before, catalog.entries().vm(vm), catalog.entries().stored(vm));
        if (before != null && before.runsIn(bootId) && changes.isWatched(vm) && inputs.equals(atRest.get(vm))) {
            return;
        }
        LocalCopy.Upkeep upkeep = KeptDefinitions.whileRunning(
                stored,
                inputs.entry
                        .map(VmEntry::machine)
                        .filter(machine -> machine.stored().equals(stored.digest()))
                        .orElse(null));
        Lineage lineage = changes.lineage(vm, before, stored, true, true);
        long run = catalog.entries().lastRun(vm);
        LocalCopy copy =
                new LocalCopy(vm, stored.digest(), stored.disks(), Standing.RUNNING, run, "", bootId, upkeep, lineage);
        if (copy.equals(before) && !catalog.entries().isStopped(vm)) {
            atRest.put(vm, inputs);
            changes.noted(vm);
        } else {
            note(copy);
        }
    }

    private void inactive(Scan scan, VmId vm, Stored stored, @Nullable State end, List<HostAction> out) {
        LocalCopy before = copies.get(vm);
        boolean isChosen = isChosen(vm, scan);
        Inputs inputs = new Inputs(
                stored, before, catalog.entries().vm(vm), catalog.entries().stored(vm));
        boolean isAtRest = catalog.entries().isStopped(vm) && inputs.equals(atRest.get(vm));
        if (!isChosen && end == null && changes.isWatched(vm) && isAtRest) {
            return;
        }
        boolean isChanged = before == null ? hasPast : !before.digest().equals(stored.digest());
        boolean isWritten = before == null || isChanged || before.runsIn(bootId);
        if (catalog.entries().isDeleted(vm) && (isChosen || (isWritten && changes.isOfThisBoot(vm, before)))) {
            catalog.beginLifetime(vm);
        }
        boolean isEdit = isChanged && !isChosen && changes.isEdit(vm, before, stored);
        boolean isEdited = isChosen || (isEdit && !KeptDefinitions.isUpdate(before, stored));
        Lineage lineage = changes.lineage(vm, before, stored, isEdit, isChosen);
        LocalCopy copy = inactiveCopy(vm, stored, end, isEdited, lineage);
        Verdict verdict = judge.of(copy);
        boolean awaitsLook = !isChosen
                && left.lacksAnswer(vm, stored.disks())
                && (choices.containsKey(vm) || (isChanged && verdict.is(Finding.UNCHECKED)));
        if (awaitsLook || verdict.is(Finding.UNCHECKED) || verdict.is(Finding.LEFT)) {
            // An owner may yet commit the newer image.
            left.question(vm, stored.disks()).ifPresent(out::add);
        }
        if (awaitsLook) {

            return; // The note stays as it was, so the next scan sees the same change.
        }
        if ((isChosen || verdict.is(Finding.CURRENT)) && !(before != null && judge.isLeftOver(before))) {
            long sequence = catalog.entries().sequence();
            if (!acts.takeEdit(scan, vm, stored, isEdited, out)) {
                return;
            }
            if (catalog.entries().sequence() != sequence) { // The edit may have made this host the VM's home.
                copy = inactiveCopy(vm, stored, end, isEdited, lineage);
                verdict = judge.of(copy);
            }
        }
        if (isChosen && !catalog.entries().isStopped(vm)) {
            choices.remove(vm);
        }
        note(copy);
        if (verdict.is(Finding.CURRENT)
                && copy.equals(before)
                && catalog.entries().isStopped(vm)) {
            atRest.put(vm, inputs);
        }
        if (!scan.cell().ignores(vm) && !(isChosen && catalog.entries().isStopped(vm))) {
            actOn(verdict, copy, stored, scan, out);
        }
    }

    private void actOn(Verdict verdict, LocalCopy copy, Stored stored, Scan scan, List<HostAction> out) {
        VmId vm = copy.vm();
        Lineage lineage = copy.lineageOrNone();
        if (verdict.is(Finding.DELETED) && reportedDeleted.add(vm)) {
            out.add(new HostAction.Note("VM " + stored.name() + " is left out of the catalog: " + verdict.why()));
        } else if ((verdict.is(Finding.UNRELATED) || (verdict.is(Finding.LEFT) && !isPublished(copy)))
                && !lineage.reported()) {
            // Only once, or the doubt would be back before a start that an operator has forced.
            acts.doubt(vm, stored.name(), verdict.why(), out);
            note(copy.with(new Lineage(lineage.base(), lineage.earlier(), true)));
        } else if (verdict.is(Finding.BEHIND)) {
            catalog.keepLoss(vm);
        } else if (verdict.is(Finding.OUTDATED) && !mayBeLatest(vm, stored, scan.cell())) {
            VmEntry entry = catalog.entries().vm(vm).orElse(null);
            if (entry == null || stored.saved() || judge.isDisplaced(copy) || !keep(copy, entry, scan.cell(), out)) {
                out.add(new HostAction.RemoveDefinition(vm, stored.name(), stored.digest(), verdict.why()));
            }
        }
    }

    /** The catalog has this very definition. A VM that ran with it waiting restarts on the disks of that run. */
    private boolean isPublished(LocalCopy copy) {
        return catalog.ownVersion(copy.vm())
                .filter(version -> version.stored().equals(copy.digest()))
                .isPresent();
    }

    /** Whether a definition that the catalog has passed over may be the only one of the VM's last run. */
    private boolean mayBeLatest(VmId vm, Stored stored, Scan.Cell cell) {
        VmEntry entry = catalog.entries().vm(vm).orElse(null);
        if (entry == null || entry.state() != State.STOPPED || entry.machine() != null) {
            // The VM may have migrated here, changed its disks and ended before an agent described it.
            return entry != null
                    && entry.awaitsDestination()
                    && entry.at().host().equals(self);
        }
        // A host that lacked the VM's last run may have forgotten it.
        List<Machine> left = catalog.entries().stored(vm).copies().stream()
                .filter(copy -> copy.run() == entry.run())
                .map(StoredVm.Copy::machine)
                .toList();
        boolean isEqual = catalog.entries().latestCopies(vm).stream()
                .anyMatch(copy -> copy.digest().equals(stored.digest()));
        // Without a hook, it could be started. That of the host whose change was missed is not old.
        boolean isHarmless = (isEqual && !stored.autostart())
                || left.stream()
                        .anyMatch(machine -> Machine.Hold.missedFrom(self).equals(machine.hold()));
        return (isEqual || left.stream().allMatch(machine -> machine.isHeldFor(Machine.Hold.BEHIND)))
                && (cell.hookEnforces() || isHarmless);
    }

    private LocalCopy inactiveCopy(VmId vm, Stored stored, @Nullable State end, boolean isEdited, Lineage lineage) {
        LocalCopy before = copies.get(vm);
        VmEntry entry = catalog.entries().vm(vm).orElse(null);
        boolean isHome = entry != null && entry.home().equals(self);
        String earlierBasis = before != null && hasNoted(vm, stored.digest()) ? before.basis() : "";
        LocalCopy copy = new LocalCopy(
                vm,
                stored.digest(),
                stored.disks(),
                stored.saved() && (isHome || (!hasPast && entry != null))
                        ? Standing.LEFT_BEHIND
                        : standing(before, end, entry),
                entry != null && isHome ? entry.run() : before == null ? 0 : before.run(),
                entry == null || isHome ? "" : isEdited ? LocalCopy.basis(entry) : earlierBasis,
                bootId,
                upkeep(before, stored, isEdited, entry),
                lineage);
        // A stopped transient VM is what an owner's deletion leaves, and that VM must not come back.
        boolean mustStay = entry != null
                && judge.isLeftOver(copy)
                && entry.isTransient()
                && entry.state() != State.STOPPED
                && !stored.saved();
        return mustStay ? copy.with(Standing.SPARE, copy.upkeepOrNone()) : copy;
    }

    private LocalCopy.Upkeep upkeep(
            @Nullable LocalCopy before, Stored stored, boolean isEdited, @Nullable VmEntry entry) {
        if (entry == null || entry.machine() == null || entry.home().equals(self)) {
            return before == null
                    ? LocalCopy.Upkeep.NONE
                    : new LocalCopy.Upkeep(false, before.upkeepOrNone().pending(), List.of(), false);
        }
        return KeptDefinitions.whileAway(before, stored, isEdited, entry.machine(), catalog.lastDefinition(entry));
    }

    /** Whether a superseded copy stays. One that cannot be updated may stay only where the hook refuses its start. */
    private boolean keep(LocalCopy copy, VmEntry entry, Scan.Cell cell, List<HostAction> out) {
        Machine machine = entry.machine();
        if (machine == null || !KeptDefinitions.mustStay(copy, entry)) {
            return false;
        }
        Optional<Definition> current = catalog.lastDefinition(entry);
        copies.put(copy.vm(), KeptDefinitions.following(copy, machine));
        current.ifPresent(definition -> out.add(new HostAction.UpdateDisks(
                copy.vm(), copy.digest(), definition, copy.upkeepOrNone().pending())));
        return current.isPresent() || cell.hookEnforces();
    }

    private Standing standing(@Nullable LocalCopy before, @Nullable State end, @Nullable VmEntry entry) {
        if (entry != null && entry.home().equals(self) && entry.state() != State.STOPPED && before == null) {
            return Standing.LEFT_BEHIND;
        }
        if (before == null || before.standing() != Standing.RUNNING) {
            return before == null ? Standing.SPARE : before.standing();
        }
        if (!before.bootId().equals(bootId)) {
            return Standing.LEFT_BEHIND;
        }
        return end == null ? Standing.RUNNING : end == State.STOPPED ? Standing.SPARE : Standing.LEFT_BEHIND;
    }

    /**
     * Why this host must not start the VM.
     *
     * @param disks those of the start, if the hook has named them. libvirt's autostart precedes the first scan
     */
    public Optional<String> refusal(VmId vm, Optional<List<String>> disks) {
        return refusalOfDefinition(vm, disks)
                .or(() -> disks.flatMap(all -> left.ofStart(vm, all))
                        .map(why -> why + "; to accept that loss, run virsh define, and then qf vm define " + vm
                                + " FILE --force"));
    }

    private Optional<String> refusalOfDefinition(VmId vm, Optional<List<String>> disks) {
        Verdict verdict = disks.filter(any -> mayHave(vm) && !changes.isWatched(vm))
                .map(some -> unread(vm, some)
                        .or(() -> find(vm).map(this::ended))
                        .map(judge::of)
                        .orElseGet(() -> verdict(vm)))
                .or(() -> find(vm).map(this::ended).map(judge::of))
                .orElse(Verdict.CURRENT);
        return switch (verdict.finding()) {
            case CURRENT, UNCHECKED -> find(vm).flatMap(judge::leftLocalDisk);
            case OUTDATED -> Optional.of("the definition on " + self + " is out of date: " + verdict.why());
            case DELETED -> Optional.of(verdict.why());
            case BEHIND ->
                Optional.of(verdict.why()
                        + (catalog.missedElsewhere(vm).isEmpty()
                                        || !catalog.entries().isStopped(vm)
                                ? "; see qf recovery"
                                : "; boot that host, or run qf vm start " + vm + " --force, which can lose data"));
            case UNRELATED, CONTESTED, LEFT ->
                Optional.of(verdict.why() + "; qf explain vm " + vm + " names the command that chooses one");
        };
    }

    /** The note of a running VM stays if the VM ends while the agent is away, and is being started when it returns. */
    private LocalCopy ended(LocalCopy copy) {
        boolean hasLeft = catalog.entries()
                .vm(copy.vm())
                .filter(entry -> !entry.home().equals(self) && entry.run() > copy.run())
                .isPresent();
        return copy.runsIn(bootId) && hasLeft ? copy.with(Standing.SPARE, copy.upkeepOrNone()) : copy;
    }

    /** Whether libvirt may have a definition of the VM. Before a boot's first scan, it may have any. */
    public boolean mayHave(VmId vm) {
        return copies.containsKey(vm) || !(changes.hasSeenThisBoot() || changes.isWatched(vm));
    }

    /** What a scan would note of a definition that has got other disks while the agent did not look. */
    private Optional<LocalCopy> unread(VmId vm, List<String> disks) {
        LocalCopy before = copies.get(vm);
        Stored stored = new Stored("", UNKNOWN_DIGEST, disks, false);
        List<String> known = new ArrayList<>(before == null ? List.of() : before.disks());
        catalog.entries().described(vm).map(VmEntry::machine).ifPresent(current -> known.addAll(current.disks()));
        if (catalog.entries().isDeleted(vm) && before == null) {
            return Optional.of(inactiveCopy(vm, stored, null, false, Lineage.NONE))
                    .filter(copy -> !changes.isOfThisBoot(vm, null));
        }
        if (known.containsAll(stored.disks())) {
            return Optional.empty();
        }
        boolean isEdit = !hasUnusedDisks(before) && changes.isEdit(vm, before, stored);
        return Optional.of(inactiveCopy(vm, stored, null, isEdit, changes.lineage(vm, before, stored, isEdit, false)));
    }

    /**
     * Whether an edit has given the VM disks on which it has not run. No image then shows a return to an earlier
     * definition; only its digest does, which the hook does not know.
     */
    private boolean hasUnusedDisks(@Nullable LocalCopy copy) {
        return copy != null
                && !copy.lineageOrNone().earlier().isEmpty()
                && catalog.entries()
                        .vm(copy.vm())
                        .map(VmEntry::machine)
                        .filter(ran -> !ran.disks().containsAll(copy.disks()))
                        .isPresent();
    }

    /** Whether a start by recovery leaves this host's stored definition as it is. */
    public boolean isKept(VmEntry entry, Definition definition) {
        return find(entry.vm())
                .filter(copy -> isCurrent(copy) || (entry.isTransient() && !judge.isLeftBehind(copy)))
                .filter(copy -> entry.home().equals(self)
                        || copy.isEditOf(entry)
                        || definition.persistent().isEmpty())
                .isPresent();
    }

    /**
     * Recovery is about to store the catalog's definition here. Should the host fail before its next scan, a later scan
     * must not take that for its owner's edit.
     */
    public void storing(VmEntry entry, Definition definition) {
        if (isKept(entry, definition)) {
            noteIfOutdated(entry.vm());
        }
        Machine machine = entry.machine();
        if (machine == null
                || entry.home().equals(self)
                || definition.persistent().isEmpty()
                || isKept(entry, definition)) {
            return;
        }
        VmId vm = entry.vm();
        replaced.put(vm, find(vm));
        noteOwnDefinition(vm, machine, Standing.LEFT_BEHIND, entry.run());
    }

    /** A start is over. If it has failed, what libvirt has now may well be an edit that made it fail. */
    public void startEnded(VmId vm, boolean hasStarted) {
        Optional<LocalCopy> before = replaced.getOrDefault(vm, find(vm));
        if (replaced.remove(vm, before) && !hasStarted) {
            copies.compute(vm, (id, announced) -> before.orElse(null));
            revision++;
        }
    }
}
