package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.LocalCopy.Standing;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor.Stored;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells of each definition that this host has stored whether it is current, an owner's newer edit or superseded. */
final class StoredDefinitions {
    private static final long CHOICE_NS = TimeUnit.SECONDS.toNanos(15);

    /** An operator has stored this definition with {@code qf}. No scan would notice one that is unchanged. */
    private record Choice(String digest, long atNs) {}

    private final Map<VmId, Choice> choices = new TreeMap<>();
    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final OwnerActs acts;
    private final Arrivals arrivals;
    private final Map<VmId, LocalCopy> copies = new TreeMap<>();

    /** The copies from before {@link #storing}, while those starts last. */
    private final Map<VmId, Optional<LocalCopy>> replaced = new TreeMap<>();
    /** Whether the copies go back to an earlier scan. Until then, nothing shows that a definition is new. */
    private boolean hasPast;

    private long revision;

    StoredDefinitions(HostId self, UUID bootId, HostCatalog catalog, OwnerActs acts) {
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
        this.acts = acts;
        arrivals = new Arrivals(catalog);
    }

    /** While the disk is full the file is loaded again and again, and lists copies that are long gone. */
    void remember(List<LocalCopy> saved) {
        if (!hasPast) {
            saved.forEach(copy -> copies.putIfAbsent(copy.vm(), copy));
        }
        hasPast = true;
    }

    List<LocalCopy> all() {
        return List.copyOf(copies.values());
    }

    long revision() {
        return revision;
    }

    Optional<LocalCopy> find(VmId vm) {
        return Optional.ofNullable(copies.get(vm));
    }

    void choose(VmId vm, String digest, long nowNs) {
        choices.put(vm, new Choice(digest, nowNs));
    }

    /** The VMs whose choice has not taken effect yet. Whoever puts one into effect removes it. */
    Set<VmId> chosen() {
        return choices.keySet();
    }

    boolean isChosen(VmId vm, Scan scan) {
        Stored stored = scan.stored().get(vm);
        return stored != null
                && choices.containsKey(vm)
                && choices.get(vm).digest.equals(stored.digest());
    }

    boolean isSuperseded(VmId vm) {
        return find(vm).flatMap(this::superseded).isPresent();
    }

    boolean hasNewerEdit(VmEntry entry) {
        return find(entry.vm()).filter(copy -> isNewerEdit(copy, entry)).isPresent();
    }

    /** Recovery has defined a stopped VM here. */
    void received(VmId vm, Machine machine) {
        copies.put(vm, new LocalCopy(vm, machine.stored(), machine.disks(), Standing.SPARE, 0, "", bootId));
        revision++;
    }

    boolean runsInThisBoot(LocalCopy copy) {
        return copy.standing() == Standing.RUNNING && copy.bootId().equals(bootId);
    }

    /** Call it before the scan's VMs are published, while the catalog still says where they come from. */
    void noteArrivals(Scan scan, Jobs jobs) {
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
        find(vm).filter(copy -> superseded(copy).isPresent()).ifPresent(arrivals::meetsOutdated);
    }

    void scan(Scan scan, Jobs jobs, Map<VmId, State> ends, List<HostAction> out) {
        choices.values().removeIf(choice -> scan.begunNs() - choice.atNs > CHOICE_NS);
        choices.keySet().removeIf(scan.active()::containsKey);
        List<LocalCopy> before = all();
        for (LocalCopy copy : before) {
            VmId vm = copy.vm();
            boolean isEndOpen = scan.ended().containsKey(vm) && !ends.containsKey(vm);
            if (!scan.stored().containsKey(vm) && !jobs.hasOvertaken(vm, scan) && !isEndOpen) {
                copies.remove(vm);
                if (!scan.active().containsKey(vm)) {
                    acts.undefined(vm, copy.bootId().equals(bootId), out);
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
                long run = catalog.entries().vm(vm).map(VmEntry::run).orElse(0L);
                LocalCopy.Upkeep upkeep = KeptDefinitions.whileRunning(
                        stored,
                        catalog.entries()
                                .vm(vm)
                                .map(VmEntry::machine)
                                .filter(machine -> machine.stored().equals(stored.digest()))
                                .orElse(null));
                copies.put(
                        vm,
                        new LocalCopy(vm, stored.digest(), stored.disks(), Standing.RUNNING, run, "", bootId, upkeep));
            }
        });
        arrivals.scan(scan, jobs, out);
        if (!hasPast || !before.equals(all())) {
            revision++;
        }
        hasPast = true;
    }

    private void inactive(Scan scan, VmId vm, Stored stored, @Nullable State end, List<HostAction> out) {
        LocalCopy before = copies.get(vm);
        boolean isChanged = before == null ? hasPast : !before.digest().equals(stored.digest());
        boolean isEdited = (isChanged && !KeptDefinitions.isUpdate(before, stored)) || isChosen(vm, scan);
        boolean isLeftOver = before != null && isLeftOver(before);
        if (!isLeftOver && !acts.takeEdit(scan, vm, stored, isEdited, out)) {
            return; // The copy stays as it was, so no start passes over the edit, and the next scan tries again.
        }
        VmEntry entry = catalog.entries().vm(vm).orElse(null);
        if (isChosen(vm, scan) && !catalog.entries().isStopped(vm)) {
            choices.remove(vm);
        }
        boolean isHome = entry != null && entry.home().equals(self);
        String basis =
                isEdited && entry != null && !isHome ? basis(entry) : before == null || isChanged ? "" : before.basis();
        LocalCopy copy = new LocalCopy(
                vm,
                stored.digest(),
                stored.disks(),
                stored.saved() && (isHome || (!hasPast && entry != null))
                        ? Standing.LEFT_BEHIND
                        : standing(before, end, entry),
                entry != null && isHome ? entry.run() : before == null ? 0 : before.run(),
                isHome ? "" : basis,
                bootId,
                upkeep(before, stored, isEdited, entry));
        // A stopped transient VM is what an owner's deletion leaves, and that VM must not come back.
        if (entry != null
                && isLeftOver(copy)
                && KeptDefinitions.isTransient(entry)
                && entry.state() != State.STOPPED
                && !stored.saved()) {
            copy = copy.with(Standing.SPARE, copy.upkeepOrNone());
        }
        copies.put(vm, copy);
        Optional<String> why = superseded(copy);
        if (why.isPresent() && !scan.cell().ignores(vm)) {
            if (entry == null || stored.saved() || isDisplaced(copy) || !keep(copy, entry, scan.cell(), out)) {
                out.add(new HostAction.RemoveDefinition(vm, stored.name(), stored.digest(), why.get()));
            }
        }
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

    /** Why this host must not start the VM from its stored definition. */
    Optional<String> refusal(VmId vm) {
        return find(vm).flatMap(copy -> superseded(copy)
                .map(why -> "the definition on " + self + " is out of date: " + why)
                .or(() -> catalog.entries()
                        .isBehind(vm)
                        .filter(host -> isLeftBehind(copy) && !host.equals(self))
                        .map(host -> host + " may have changed the VM since it ran on " + self
                                + ", and that change has not arrived here; see qf recovery")));
    }

    /** Whether a start by recovery leaves this host's stored definition as it is. */
    boolean isKept(VmEntry entry, Definition definition) {
        return find(entry.vm())
                .filter(copy ->
                        superseded(copy).isEmpty() || (KeptDefinitions.isTransient(entry) && !isLeftBehind(copy)))
                .filter(copy -> entry.home().equals(self)
                        || isNewerEdit(copy, entry)
                        || definition.persistent().isEmpty())
                .isPresent();
    }

    /**
     * Recovery is about to store the catalog's definition here. Should the host fail before its next scan, a later scan
     * must not take that for its owner's edit.
     */
    void storing(VmEntry entry, Definition definition) {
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
        copies.put(
                vm,
                new LocalCopy(vm, machine.stored(), machine.disks(), Standing.LEFT_BEHIND, entry.run(), "", bootId));
        revision++;
    }

    /** A start is over. If it has failed, what libvirt has now may well be an edit that made it fail. */
    void startEnded(VmId vm, boolean hasStarted) {
        Optional<LocalCopy> before = replaced.getOrDefault(vm, find(vm));
        if (replaced.remove(vm, before) && !hasStarted) {
            copies.compute(vm, (id, announced) -> before.orElse(null));
            revision++;
        }
    }

    private boolean isDisplaced(LocalCopy copy) {
        return !runsInThisBoot(copy) && catalog.copies().mustGo(copy.vm(), copy.digest());
    }

    private Optional<String> superseded(LocalCopy copy) {
        if (isDisplaced(copy)) {
            return Optional.of("an operator has moved the VM to another host, or has discarded it");
        }
        VmEntry entry = catalog.entries().vm(copy.vm()).orElse(null);
        if (entry == null
                || entry.home().equals(self)
                || runsInThisBoot(copy)
                || catalog.copies().isLatestHere(copy.vm())) {
            return Optional.empty();
        }
        if (isLeftOver(copy)) {
            return Optional.of("the VM has since moved to " + entry.home());
        }
        Machine machine = entry.machine();
        List<String> pending =
                KeptDefinitions.mustStay(copy, entry) ? copy.upkeepOrNone().pending() : List.of();
        boolean hasOtherDisks = machine != null
                && entry.run() >= copy.run()
                && !machine.stored().equals(copy.digest())
                && KeptDefinitions.hasStaleDisk(copy.disks(), pending, machine);
        return hasOtherDisks && !isNewerEdit(copy, entry)
                ? Optional.of("the VM uses other disks on " + entry.home())
                : Optional.empty();
    }

    /** The VM was taken from this host, and has gone on elsewhere. An older entry from elsewhere shows nothing. */
    private boolean isLeftOver(LocalCopy copy) {
        return isLeftBehind(copy)
                && catalog.entries()
                        .vm(copy.vm())
                        .filter(entry -> !entry.home().equals(self) && entry.run() >= copy.run())
                        .isPresent();
    }

    private boolean isLeftBehind(LocalCopy copy) {
        return copy.standing() != Standing.SPARE && !runsInThisBoot(copy);
    }

    private static boolean isNewerEdit(LocalCopy copy, VmEntry entry) {
        return copy.basis().equals(basis(entry));
    }

    private static String basis(VmEntry entry) {
        Machine machine = entry.machine();
        return machine == null ? entry.profile().needs().toString() : machine.stored() + machine.disks();
    }
}
