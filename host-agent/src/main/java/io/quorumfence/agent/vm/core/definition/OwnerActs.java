package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.core.run.Descriptions;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.State;
import io.quorumfence.model.recovery.VmProfile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes to the catalog what owners and operators do to a VM that is down. */
public final class OwnerActs {
    private static final String DIFFERS = RecoveryRefusal.DEFINITIONS_DIFFER.code();

    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final FirmwareHistory firmware;

    public OwnerActs(HostId self, UUID bootId, HostCatalog catalog, FirmwareHistory firmware) {
        this.firmware = firmware;
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
    }

    /** A suspected host that turns out to live publishes its running VM again, which undoes an edit taken here. */
    public boolean isDown(VmEntry entry, Scan.Cell cell) {
        VmEntry.Location at = entry.at();
        if (entry.state() != State.RUNNING) {
            return entry.state() != State.STOPPED;
        }
        return at.host().equals(self)
                ? !at.bootId().equals(bootId)
                : cell.isOver(at) || cell.suspects().contains(at.host());
    }

    public boolean isDown(VmId vm, Scan.Cell cell) {
        return catalog.entries().vm(vm).filter(entry -> isDown(entry, cell)).isPresent();
    }

    /** Holds the catalog's version of a VM, because this host's libvirt has another that may be the right one. */
    void doubt(VmId vm, String name, String why, List<HostAction> out) {
        out.add(new HostAction.Note("VM " + name + " is held: " + why));
        Machine.Hold hold = new Machine.Hold(DIFFERS, why);
        StoredCopies copies = catalog.copies();
        copies.usable(vm).ifPresent(copy -> copies.hold(vm, copy, hold));
        catalog.find(vm).filter(known -> known.entry().state() != State.STOPPED).ifPresent(known -> {
            VmEntry entry = known.entry();
            catalog.ownVersion(vm)
                    .map(machine -> machine.held(hold))
                    .ifPresent(machine ->
                            catalog.publishEdit(entry.described(entry.profile(), machine), known.definition()));
        });
    }

    /**
     * Makes the stored definition of a VM that is down the one that starts next, if it is newer than the catalog's.
     *
     * @param isEdited it has changed since the last scan
     * @return false if it is newer and the scan does not describe it
     */
    boolean takeEdit(Scan scan, VmId vm, Hypervisor.Stored stored, boolean isEdited, List<HostAction> out) {
        Bundle.Vm known = catalog.find(vm).orElse(null);
        Definition old = known == null ? null : known.definition();
        if (known == null || old == null || !isDown(known.entry(), scan.cell())) {
            return true;
        }
        VmEntry entry = known.entry();
        Machine before = entry.machine();
        boolean isHome = entry.home().equals(self);
        // At home it may also be newer because the host died before it could publish a change.
        // Elsewhere even an equal definition counts: it says that the VM may start there.
        boolean isNewer =
                before == null || !isHome ? isEdited : !before.stored().equals(stored.digest());
        // libvirt updates the stored definition when a block job switches the disk.
        boolean settlesHold =
                isHome && before != null && before.hold() != null && !before.isHeldFor(Machine.Hold.OVERLAY);
        Scan.Described found = scan.describedAsStored(vm).orElse(null);
        if (found == null) {
            return !isNewer;
        }
        if (isNewer || settlesHold) {
            out.add(new HostAction.Note("VM " + stored.name() + " starts next as it is defined on " + self));
            publish(entry, old, found, !isHome);
        } else if (isHome
                && before != null
                && before.hold() == null
                && before.tie().isPresent()
                && old.live().equals(old.persistent())) {
            // The ids of an edit's parts may come a moment after the edit.
            if (Descriptions.machine(self, found, old.extrasOrNone(), before)
                    .tie()
                    .isEmpty()) {
                publish(entry, old, found, false);
            }
        }
        return true;
    }

    /** Only the host that last ran the VM has its firmware state and its snapshots. */
    private void publish(VmEntry entry, Definition old, Scan.Described found, boolean isAct) {
        Definition.Extras here = found.description().definition().extrasOrNone();
        // A stored definition need not name the file of its UEFI variables.
        Map<String, Definition.SealedFile> files = new LinkedHashMap<>();
        List<Definition.SealedFile> published = old.extrasOrNone().firmware();
        Stream.concat(published.stream(), firmware.winners(entry.vm(), found.description(), published).stream())
                .forEach(file -> files.put(file.path(), file));
        Definition.Extras extras =
                entry.at().host().equals(self) ? here.withFirmware(List.copyOf(files.values())) : old.extrasOrNone();
        Scan.Described edited = Descriptions.whileInactive(found);
        Machine machine = sharingAsBefore(Descriptions.machine(self, edited, extras, entry.machine()), entry);
        VmProfile described = Descriptions.profile(found.description().profile(), machine);
        VmProfile profile =
                PlannedStop.of(entry).map(plan -> plan.addedTo(described)).orElse(described);
        VmEntry next = entry.described(isAct ? profile : tiedAsBefore(profile, entry.profile()), machine)
                .withFailures(List.of());
        Definition definition = found.description().definition().with(extras);
        if (isAct || catalog.entries().isBehind(entry.vm()).isPresent()) {
            catalog.publishRun(next, definition);
        } else {
            catalog.publishEdit(next, definition);
        }
    }

    private static VmProfile tiedAsBefore(VmProfile edited, VmProfile before) {
        if (before.resumes()) {
            return edited.saved();
        }
        return before.startsAtBoot() ? edited.startingAtBoot() : edited;
    }

    /** A disk counts as shared only if the VM has run with it so. */
    private static Machine sharingAsBefore(Machine edited, VmEntry entry) {
        return edited.madeOf(edited.parts().stream()
                .map(part -> part.use() == Part.Use.SHARED_DISK
                                && entry.parts()
                                        .noneMatch(old -> old.use() == Part.Use.SHARED_DISK
                                                && old.need().equals(part.need()))
                        ? part.usedAs(Part.Use.DISK)
                        : part)
                .toList());
    }

    /**
     * The stored definition of an inactive VM is gone.
     *
     * @param isDeleted it was seen in this boot, and was in no doubt. Otherwise the host may just not keep libvirt's
     *     files across a boot, or an operator may have removed the wrong one of two definitions
     */
    void undefined(VmId vm, boolean isDeleted, List<HostAction> out) {
        catalog.find(vm)
                .filter(known -> known.entry().home().equals(self)
                        && !known.entry().awaitsDestination()
                        && known.entry().state() != State.STOPPED
                        && known.definition() != null
                        && !known.definition().persistent().isEmpty())
                .ifPresent(known -> {
                    VmEntry entry = known.entry();
                    Machine machine = entry.machine();
                    out.add(new HostAction.Note("VM " + entry.profile().name() + " is no longer defined on " + self));
                    if (isDeleted) {
                        catalog.publishEdit(entry.ended(State.STOPPED), null);
                    } else if (machine != null) {
                        catalog.publishEdit(
                                entry.described(entry.profile(), machine.held(gone(self))), known.definition());
                    }
                });
    }

    static Machine.Hold gone(HostId from) {
        return new Machine.Hold(
                Machine.Hold.UNDEFINED,
                "its definition disappeared from " + from + ", and it may not have been deleted");
    }

    public void operator(RecoveryCalls.Edit edit) {
        edit.retries().forEach(vm -> catalog.find(vm).ifPresent(this::retry));
        of(edit.force()).ifPresent(known -> {
            VmEntry entry = known.entry().cleared();
            Machine machine = entry.machine();
            Machine released = machine == null ? null : forced(entry, machine);
            catalog.publishRun(entry.described(entry.profile(), released), known.definition());
        });
        of(edit.forget()).ifPresent(known -> forget(known, false));
        catalog.merge(new Bundle(List.of(), edit.policies(), edit.drains(), null, edit.origins()));
    }

    /** Ends a run of this host that the catalog knows of only because a heartbeat has named it. */
    public void forgetLostRun(VmId vm) {
        if (catalog.find(vm).isEmpty()
                && catalog.entries()
                        .latestChange(vm)
                        .filter(last -> last.by().equals(self))
                        .isPresent()) {
            VmEntry run = VmEntry.first(vm, new VmEntry.Location(self, bootId, -1), VmProfile.plain(vm.toString(), 0));
            catalog.publishRun(run.ended(State.STOPPED), null);
        }
    }

    /** Lets a VM that waits for its host after a planned shutdown start elsewhere. */
    public void endWait(VmId vm, Scan.Cell cell) {
        catalog.entries()
                .vm(vm)
                .filter(entry -> isDown(entry, cell))
                .filter(entry -> PlannedStop.owesStart(entry)
                        || catalog.entries().origin(entry).leavesForMaintenance(entry))
                .ifPresent(entry -> {
                    PlannedStop next = PlannedStop.owesStart(entry) ? PlannedStop.RESTART : PlannedStop.RETRIED;
                    catalog.count(entry, current -> current.redefined(next.addedTo(current.profile())));
                });
    }

    /** Records a stop that was lost with its host. Its owner may have begun a later run, which must still count. */
    public void confirmStop(RecoveryCalls.Run run) {
        of(run).filter(known -> known.entry().state() != State.STOPPED).ifPresent(known -> forget(known, true));
    }

    /** A persistent VM becomes a stopped one. Its host may be dead, so this host writes that host's copy. */
    private void forget(Bundle.Vm known, boolean keepsRun) {
        VmEntry entry = known.entry();
        VmId vm = entry.vm();
        Optional<StoredVm.Copy> stopped =
                catalog.entries().latestCopies(vm).stream().findFirst();
        VmEntry last = catalog.entries().described(vm).orElse(entry);
        Definition definition =
                stopped.flatMap(copy -> catalog.copies().definition(vm, copy)).orElse(known.definition());
        Optional<Machine.Hold> hold = catalog.entries().hold(last);
        if (keepsRun) {
            catalog.count(entry, current -> current.ended(State.STOPPED));
        } else {
            // Without its parts, or the new number would say that it was the last to use its disks.
            catalog.publishRun(entry.ended(State.STOPPED).described(entry.profile(), null), null);
        }
        Machine machine = last.machine();
        if (machine != null
                && definition != null
                && !machine.stored().isEmpty()
                && !machine.isHeldFor(Machine.Hold.UNDEFINED)) {
            StoredCopies.Content content = new StoredCopies.Content(
                    stopped.map(StoredVm.Copy::presence)
                            .orElse(
                                    entry.at().host().equals(machine.home())
                                            ? StoredVm.Presence.COMPLETE
                                            : StoredVm.Presence.DEFINITION),
                    PlannedStop.removedFrom(last.profile()),
                    hold.map(machine::held).orElse(machine),
                    new Definition(
                            definition.live(),
                            definition.persistent(),
                            false,
                            definition.extras(),
                            definition.unknown()));
            catalog.copies().replace(vm, catalog.entries().lastRun(vm), content, List.of());
        }
    }

    /** One order accepts one risk: a hold, or else an old replica. */
    private Machine forced(VmEntry entry, Machine machine) {
        return catalog.entries().hold(entry).isPresent()
                ? machine.released(machine.isHeldFor(Machine.Hold.OVERLAY))
                : machine.released(false).onAnyReplica();
    }

    /** The next start looks for overlays again, so a retry may lift that hold and no other. */
    private void retry(Bundle.Vm known) {
        catalog.count(known.entry(), entry -> {
            Machine machine = entry.machine();
            return machine != null && machine.isHeldFor(Machine.Hold.OVERLAY)
                    ? entry.cleared().described(entry.profile(), machine.released(false))
                    : entry.cleared();
        });
    }

    private Optional<Bundle.Vm> of(RecoveryCalls.@Nullable Run run) {
        return run == null
                ? Optional.empty()
                : catalog.find(run.vm()).filter(known -> known.entry().run() == run.run());
    }
}
