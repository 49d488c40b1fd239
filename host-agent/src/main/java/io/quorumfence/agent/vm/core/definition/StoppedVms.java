package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.core.catalog.StoredCopies.Content;
import io.quorumfence.agent.vm.core.definition.DefinitionJudge.Finding;
import io.quorumfence.agent.vm.core.run.Descriptions;
import io.quorumfence.agent.vm.core.run.ExaminedVms;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Definition.Extras;
import io.quorumfence.agent.vm.host.port.FirmwareToStart;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.StoredVm.Copy;
import io.quorumfence.model.recovery.StoredVm.Presence;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes to the catalog the VMs that this host has defined and that run nowhere. */
public final class StoppedVms {
    private final HostId self;
    private final HostCatalog catalog;
    private final Catalog entries;
    private final StoredCopies copies;
    private final StoredDefinitions local;
    private final FirmwareHistory firmware;

    public StoppedVms(HostId self, HostCatalog catalog, StoredDefinitions local, FirmwareHistory firmware) {
        this.firmware = firmware;
        this.self = self;
        this.catalog = catalog;
        this.local = local;
        entries = catalog.entries();
        copies = catalog.copies();
    }

    /** Call it before {@link StoredDefinitions#scan}, which forgets the definitions that are gone. */
    public void noteRemovals(Scan scan, Jobs jobs) {
        for (VmId vm : entries.storedOn(self)) {
            Copy copy = entries.stored(vm).on(self).orElseThrow();
            if (copies.hasComeBackSince(vm, copy)) {
                copies.end(vm, copy, List.of());
            } else if (StoredCopies.isInLibvirt(copy)
                    && !scan.stored().containsKey(vm)
                    && !jobs.hasOvertaken(vm, scan)) {
                removed(vm, copy);
            }
        }
        // These were undefined before this host could publish their copies.
        entries.living().stream()
                .filter(vm -> !scan.stored().containsKey(vm) && entries.isStopped(vm))
                .flatMap(vm -> entries.vm(vm).stream())
                .filter(entry -> entry.machine() != null && entry.home().equals(self))
                .filter(entry -> copies.own(entry.vm()).isEmpty()
                        && entries.usableCopies(entry.vm()).isEmpty()
                        && entries.isBehind(entry.vm()).isEmpty()
                        && !scan.active().containsKey(entry.vm())
                        && !jobs.hasOvertaken(entry.vm(), scan))
                .toList()
                .forEach(entry -> copies.end(entry, List.of()));
    }

    /** Only a definition that was there in this boot is known to be undefined. A new installation deletes no VM. */
    private void removed(VmId vm, Copy copy) {
        Optional<LocalCopy> seen = local.find(vm);
        Definition definition = copies.definition(vm, copy).orElse(null);
        if (definition == null || seen.filter(local::isDeletion).isPresent()) {
            copies.end(vm, copy, List.of());
            return;
        }
        if (local.verdict(vm).is(Finding.BEHIND)) {
            return;
        }
        Machine machine = seen.isEmpty() ? copy.machine() : copy.machine().held(OwnerActs.gone(self));
        copies.update(vm, copy, new Content(Presence.ERASED, copy.profile().untied(), machine, definition));
    }

    public void scan(Scan scan, Jobs jobs) {
        Set<VmId> seen = new TreeSet<>(scan.described().keySet());
        seen.addAll(scan.ended().keySet());
        for (VmId vm : seen) {
            Stored stored = scan.stored().get(vm);
            if (stored == null
                    || scan.active().containsKey(vm)
                    || !entries.isStopped(vm)
                    || jobs.hasOvertaken(vm, scan)
                    || !(local.isChosen(vm, scan) || counts(vm, stored))) {
                continue;
            }
            Scan.Described found = scan.describedAsStored(vm).orElse(null);
            if (found != null) {
                publish(vm, stored, found, !local.isChosen(vm, scan) && goesBackAlone(vm, stored));
            } else if (copies.own(vm).isEmpty()) {
                entries.vm(vm).ifPresent(entry -> publishAsItRan(entry, stored));
            }
        }
        entries.living().stream()
                .filter(vm -> !copies.awaitingThisHost(vm).isEmpty())
                .toList()
                .forEach(vm -> handHoldsBack(vm, scan, jobs));
    }

    /**
     * Once this host has published what it has of the VM, only each copy's own host is still awaited. The hold for this
     * one may have replaced another, such as that for a block job.
     */
    private void handHoldsBack(VmId vm, Scan scan, Jobs jobs) {
        boolean hasNothing = !scan.stored().containsKey(vm) && !scan.active().containsKey(vm);
        if ((hasNothing || copies.own(vm).isPresent()) && !catalog.hasLostChanges() && !jobs.hasOvertaken(vm, scan)) {
            copies.awaitingThisHost(vm)
                    .forEach(copy -> copies.holdForItsHost(vm, copy, Machine.Hold.missedFrom(copy.host())));
        }
    }

    /** A definition that the VM's last run has passed over counts only if it equals the latest one. */
    private boolean counts(VmId vm, Stored stored) {
        VmEntry entry = entries.vm(vm).orElse(null);
        if (!local.hasNoted(vm, stored.digest())
                || !(local.verdict(vm).allowsPublication() || goesBackAlone(vm, stored))) {
            return false;
        }
        if (entry == null
                || entry.home().equals(self)
                || copies.own(vm).isPresent()
                || !copies.awaitingThisHost(vm).isEmpty()
                || (entry.isTransient() && !namesLocalDisk(stored, entry))) {
            return true;
        }
        Predicate<Copy> isEqual = copy -> copy.digest().equals(stored.digest());
        return entries.latestCopies(vm).stream().anyMatch(isEqual)
                || (local.hasNewerEdit(entry)
                        && entries.stored(vm).on(self).filter(isEqual).isEmpty());
    }

    /** An old definition was stored during the VM's run. It is published with a hold, or the catalog had none. */
    private boolean goesBackAlone(VmId vm, Stored stored) {
        return local.verdict(vm).is(Finding.LEFT)
                && entries.usableCopies(vm).stream()
                        .allMatch(copy ->
                                copy.host().equals(self) && copy.digest().equals(stored.digest()));
    }

    /** A kept definition follows its VM's disks, even to a path that means another file on this host. */
    private static boolean namesLocalDisk(Stored stored, VmEntry entry) {
        Machine machine = entry.machine();
        return machine != null
                && machine.tie().isPresent()
                && stored.disks().stream().anyMatch(machine.disks()::contains);
    }

    /** The description of a VM that has just stopped waits for its storage, and the host may be about to go off. */
    private void publishAsItRan(VmEntry entry, Stored stored) {
        Machine machine = entry.machine();
        if (machine == null || !machine.home().equals(self) || !machine.stored().equals(stored.digest())) {
            return;
        }
        catalog.lastDefinition(entry)
                .map(last -> new Definition(last.persistent(), last.persistent(), false, last.extras()))
                .map(next -> new Content(
                        Presence.COMPLETE, profile(entry.profile(), stored), withDisks(machine, stored.disks()), next))
                .ifPresent(content -> copies.replace(entry.vm(), entry.run(), content, List.of()));
    }

    /** The definition may name disks that the run lacked. Until this host has read them, no other has the same. */
    private Machine withDisks(Machine ran, List<String> disks) {
        List<Part> unread = disks.stream()
                .filter(need -> !ran.disks().contains(need))
                .map(need -> Part.of(need, Part.Use.DISK))
                .toList();
        Machine machine = ran.madeOf(Stream.concat(
                        ran.parts().stream().filter(part -> !part.use().writesDisk() || disks.contains(part.need())),
                        unread.stream())
                .toList());
        return unread.isEmpty()
                ? machine
                : machine.held(new Machine.Hold(
                        Machine.Hold.BEHIND,
                        self + " has not yet read its new disk, "
                                + unread.get(0).need()));
    }

    private void publish(VmId vm, Stored stored, Scan.Described found, boolean goesBack) {
        Optional<Copy> own = copies.usable(vm);
        Optional<Copy> unchanged = own.filter(copy -> copy.digest().equals(stored.digest()));
        Extras here = found.description().definition().extrasOrNone();
        Optional<Extras> last = publishedFromHere(vm);
        boolean hasGoneBack = last.filter(old -> !firmware.accepts(vm, found.description(), old.firmware()))
                .isPresent();
        Optional<Extras> known = hasGoneBack ? last : knownExtras(vm, own);
        boolean isComplete = !hasGoneBack
                && own.map(copy -> copy.presence() == Presence.COMPLETE)
                        .orElseGet(() -> beginsComplete(vm, here, known.isPresent()));
        Extras extras = isComplete
                ? here
                : known.map(other -> borrowed(vm, here, other)).orElse(here);
        Machine before = own.map(Copy::machine)
                .or(() -> entries.vm(vm).map(VmEntry::machine))
                .orElse(null);
        Machine machine = Descriptions.machine(self, Descriptions.whileInactive(found), extras, before);
        if (unchanged.isPresent() && !ExaminedVms.isIdentified(found)) {
            Machine published = unchanged.get().machine();
            machine = Optional.ofNullable(published.hold())
                    .map(machine::held)
                    .orElse(machine)
                    .madeOf(published.parts());
        }
        if (entries.vm(vm).filter(entry -> entry.at().host().equals(self)).isPresent()) {
            machine = machine.madeOf(machine.parts().stream()
                    .map(part -> Optional.ofNullable(found.views().get(part.need()))
                            .map(view -> VolumeFact.atRest(part, view))
                            .orElse(part))
                    .toList());
        }
        if (!isComplete && known.isEmpty() && hadFirmwareState(vm)) {
            machine = machine.held(new Machine.Hold(
                    Machine.Hold.BEHIND, "the host that last ran it has not sent its UEFI variables or TPM state"));
        }
        if (goesBack) {
            machine = machine.held(
                    new Machine.Hold(Machine.Hold.BEHIND, local.verdict(vm).why()));
        }
        Content content = new Content(
                isComplete ? Presence.COMPLETE : Presence.DEFINITION,
                profile(found.description().profile(), stored),
                machine,
                found.description().definition().with(extras));
        if (unchanged.isPresent() && entries.isBehind(vm).isEmpty()) {
            copies.update(vm, unchanged.get(), content);
        } else {
            // An edit is newer only than the copies that it was made from.
            Predicate<Copy> isBasis = other -> own.isPresent() && !StoredVm.differ(List.of(own.get(), other));
            copies.replace(vm, entries.lastRun(vm), content, copies.others(vm, false, isBasis));
        }
    }

    /** What the catalog has of the VM's firmware files and snapshots, if it has them from this host. */
    private Optional<Extras> publishedFromHere(VmId vm) {
        Optional<Definition> last = copies.own(vm).isPresent()
                ? copies.usable(vm)
                        .filter(copy -> copy.presence() == Presence.COMPLETE)
                        .flatMap(copy -> copies.definition(vm, copy))
                : entries.vm(vm)
                        .filter(entry -> entry.at().host().equals(self) && !wasUndefined(vm))
                        .flatMap(catalog::lastDefinition);
        return last.map(Definition::extrasOrNone);
    }

    /** Whether the firmware files and snapshots on this host are the VM's own. Others may be left from long ago. */
    private boolean beginsComplete(VmId vm, Extras here, boolean areKnownElsewhere) {
        boolean isFirst = copies.own(vm).isEmpty();
        return entries.vm(vm)
                .map(entry -> (isFirst && entry.at().host().equals(self))
                        || (!areKnownElsewhere
                                && wasUndefined(vm)
                                && (entry.at().host().equals(self) || !hadFirmwareState(vm))))
                .orElse(!areKnownElsewhere || (isFirst && !here.firmware().isEmpty()));
    }

    /** The firmware state and snapshots that the catalog has, preferably from the host that has the originals. */
    private Optional<Extras> knownExtras(VmId vm, Optional<Copy> own) {
        List<Copy> sound = entries.usableCopies(vm).stream()
                .filter(copy -> copy.machine().hold() == null || copy.machine().hasFirmwareState())
                .toList();
        return sound.stream()
                .filter(copy -> copy.presence() == Presence.COMPLETE)
                .findFirst()
                .or(() -> own.filter(sound::contains))
                .or(() -> sound.stream().findFirst())
                .flatMap(copy -> copies.definition(vm, copy))
                .or(() -> entries.vm(vm).filter(entry -> !wasUndefined(vm)).flatMap(catalog::lastDefinition))
                .map(Definition::extrasOrNone);
    }

    private boolean wasUndefined(VmId vm) {
        return entries.stored(vm).copies().stream()
                .anyMatch(copy -> copy.presence() == Presence.ENDED && copy.run() == entries.lastRun(vm));
    }

    private boolean hadFirmwareState(VmId vm) {
        return entries.vm(vm)
                .map(VmEntry::machine)
                .filter(Machine::hasFirmwareState)
                .isPresent();
    }

    /** The autostart counts only while another host has it, or its owner could never turn it off. */
    private Extras borrowed(VmId vm, Extras here, Extras original) {
        boolean hasOriginal = entries.usableCopies(vm).stream()
                .anyMatch(copy -> !copy.host().equals(self) && copy.presence() != Presence.DEFINITION);
        Extras history = here.hasHistory() ? here : original;
        return new Extras(
                here.autostart() || (hasOriginal && original.autostart()),
                original.firmware(),
                history.snapshots(),
                history.checkpoints(),
                false);
    }

    private static VmProfile profile(VmProfile described, Stored stored) {
        return stored.saved() ? described.savedByOwner() : described;
    }

    /** The firmware state for a start by hand, unless there is doubt which it is. */
    public FirmwareToStart firmwareFor(VmId vm) {
        Optional<List<Definition.SealedFile>> own = publishedFromHere(vm).map(Extras::firmware);
        if (own.isPresent()) {
            return new FirmwareToStart(own.get(), firmware.judge(vm, own.get()));
        }
        List<Copy> usable = entries.usableCopies(vm);
        List<Copy> complete = usable.stream()
                .filter(copy -> copy.presence() == Presence.COMPLETE)
                .toList();
        if (entries.latestCopies(vm).isEmpty() || StoredVm.differ(complete)) {
            return FirmwareToStart.NONE;
        }
        return new FirmwareToStart(
                knownExtras(vm, Optional.empty()).map(Extras::firmware).orElse(List.of()), LocalFirmware.NONE);
    }
}
