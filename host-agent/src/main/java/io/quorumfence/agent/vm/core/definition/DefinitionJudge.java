package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.LocalCopy.Standing;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Says whether a definition in this host's libvirt is the VM's current one. It changes nothing. The hook, the starts by
 * recovery, arrivals, the publication of edits and the removal of old definitions all go by its verdict.
 */
public final class DefinitionJudge {
    /** Yes, no, or a reason for doubt. */
    enum Finding {
        CURRENT,
        OUTDATED,
        /** The VM was deleted, and nobody was seen to define it again. */
        DELETED,
        /** This host lacks a change of the VM. */
        BEHIND,
        /** The catalog has a version from this host, and the definition was not made from that. */
        UNRELATED,
        /** Another host has a version with other disks, and neither was made from the other. */
        CONTESTED,
        /** It goes back to an image that the VM has left. */
        LEFT,
        /** It may do so, and this host has not looked at the images yet. */
        UNCHECKED
    }

    /** @param why a clause; empty for a current definition */
    public record Verdict(Finding finding, String why) {
        static final Verdict CURRENT = new Verdict(Finding.CURRENT, "");

        boolean is(Finding other) {
            return finding == other;
        }

        /** An operator has to choose between the definition and the catalog's version. */
        boolean isDoubt() {
            return is(Finding.UNRELATED) || is(Finding.LEFT) || is(Finding.UNCHECKED);
        }

        /** A contested definition is published beside the other, so that an operator can choose between them. */
        public boolean allowsPublication() {
            return is(Finding.CURRENT) || is(Finding.CONTESTED);
        }
    }

    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final LeftImages left;

    DefinitionJudge(HostId self, UUID bootId, HostCatalog catalog, LeftImages left) {
        this.left = left;
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
    }

    /** Doubt about the catalog comes first: an old catalog makes the right definition look outdated. */
    Verdict of(LocalCopy copy) {
        if (copy.runsIn(bootId)) {
            return Verdict.CURRENT;
        }
        // The edit of a definition that the catalog does not know has that one as its base, and makes no new VM.
        return behind(copy.vm(), copy.digest().equals(copy.lineageOrNone().base()))
                .or(() -> outdated(copy).map(why -> new Verdict(Finding.OUTDATED, why)))
                .or(() -> heldElsewhere(copy))
                .or(() -> deleted(copy))
                .or(() -> unrelated(copy))
                .or(() -> goesBack(copy))
                .or(() -> contested(copy))
                .orElse(Verdict.CURRENT);
    }

    /** Whether this host lacks a change of the VM, so that nothing that it has stored may replace the catalog's. */
    Optional<Verdict> behind(VmId vm, boolean isSeenNew) {
        return catalog.missedFrom(vm, isSeenNew).map(this::behind);
    }

    private Verdict behind(HostId host) {
        return new Verdict(
                Finding.BEHIND,
                host.equals(self)
                        ? self + " has lost a part of its catalog, as after a restore from a backup, and no"
                                + " other host has sent it the VM's last changes"
                        : host + " may have changed the VM, and that change has not arrived on " + self);
    }

    /** An owner who gives the VM other disks on this host makes a choice. */
    private Optional<Verdict> heldElsewhere(LocalCopy copy) {
        return catalog.missedElsewhere(copy.vm())
                .filter(any -> catalog.entries()
                        .vm(copy.vm())
                        .filter(copy::isEditOf)
                        .filter(entry -> entry.machine() == null
                                || !entry.machine().disks().containsAll(copy.disks()))
                        .isEmpty())
                .map(this::behind);
    }

    private Optional<String> outdated(LocalCopy copy) {
        VmId vm = copy.vm();
        if (isDisplaced(copy)) {
            return Optional.of("an operator has moved the VM to another host, or has discarded it");
        }
        if (catalog.copies().isLatestHere(vm)
                || !catalog.copies().awaitingThisHost(vm).isEmpty()) {
            return Optional.empty();
        }
        VmEntry entry = catalog.entries().vm(vm).orElse(null);
        if (entry != null && isLeftOver(copy)) {
            return Optional.of("the VM has since moved to " + entry.home());
        }
        Optional<StoredVm.Copy> own = catalog.copies().usable(vm);
        boolean isPassedOver = own.isPresent()
                ? own.get().digest().equals(copy.digest())
                : entry != null && !entry.home().equals(self) && entry.run() >= copy.run() && !copy.isEditOf(entry);
        return catalog.entries()
                .described(vm)
                .filter(current -> isPassedOver && writesOtherDisk(copy, current))
                .map(current -> "the VM uses other disks on " + current.home());
    }

    /**
     * A definition that this host remembers from before the deletion has come back with the agent's own files. Any
     * other is the deleted VM's only if it has a disk that this VM had.
     */
    private Optional<Verdict> deleted(LocalCopy copy) {
        VmId vm = copy.vm();
        Catalog entries = catalog.entries();
        if (!entries.isDeleted(vm)) {
            return Optional.empty();
        }
        boolean isDefinedAgain = entries.vm(vm).filter(copy::isEditOf).isPresent();
        boolean isOld = copy.lineageOrNone().base() != null
                || entries.lifetime(vm).stream()
                        .flatMap(lifetime -> lifetime.left().stream())
                        .anyMatch(copy.disks()::contains)
                || Stream.concat(
                                entries.stored(vm).copies().stream().map(StoredVm.Copy::machine),
                                entries.vm(vm).map(VmEntry::machine).stream())
                        .flatMap(machine -> machine.parts().stream())
                        .anyMatch(part -> part.use() != Part.Use.SHARED_DISK
                                && copy.disks().contains(part.need()));
        return deletion(copy)
                .filter(stamp -> isOld && !isDefinedAgain)
                .filter(stamp -> entries.lifetime(vm)
                        .filter(lifetime -> lifetime.by().equals(self) && lifetime.stamp() > stamp)
                        .isEmpty())
                .map(stamp -> new Verdict(
                        Finding.DELETED,
                        "the VM was deleted, and its definition has come back on " + self
                                + ", as after a restore; undefine it, and define it again if you want it"));
    }

    /** The stamp of the undefine that counts for this definition. One on another host leaves a known spare alone. */
    private Optional<Long> deletion(LocalCopy copy) {
        Optional<VmEntry> entry = catalog.entries().vm(copy.vm());
        boolean isStray = copy.lineageOrNone().base() == null
                && copy.basis().isEmpty()
                && entry.filter(last -> !last.isTransient()).isPresent();
        return Stream.concat(
                        catalog.entries().stored(copy.vm()).copies().stream()
                                .filter(last -> last.presence() == StoredVm.Presence.ENDED && last.run() >= copy.run())
                                .filter(last -> isStray || last.host().equals(self))
                                .map(StoredVm.Copy::version),
                        entry
                                .filter(last -> last.home().equals(self) && last.isTransient())
                                .map(VmEntry::stamp)
                                .stream())
                .max(Comparator.naturalOrder());
    }

    private Optional<Verdict> unrelated(LocalCopy copy) {
        return catalog.ownVersion(copy.vm())
                .filter(version -> !copy.isMadeFrom(catalog.currentDigests(copy.vm())))
                .map(version -> new Verdict(
                        Finding.UNRELATED,
                        "the definition on " + self + " was not made from the catalog's; "
                                + Phrases.differentDisks(
                                        "that on " + self, copy.disks(), "the catalog's", version.disks())));
    }

    private Optional<Verdict> goesBack(LocalCopy copy) {
        return left.lacksAnswer(copy.vm(), copy.disks())
                ? Optional.of(new Verdict(Finding.UNCHECKED, self + " has not looked at its disks yet"))
                : left.ofDefinition(copy.vm(), copy.disks())
                        .map(why -> new Verdict(
                                Finding.LEFT, "the definition on " + self + " is older than the VM's disks: " + why));
    }

    private Optional<Verdict> contested(LocalCopy copy) {
        return catalog.entries().latestCopies(copy.vm()).stream()
                .filter(other -> !other.host().equals(self) && !copy.isMadeFrom(List.of(other.digest())))
                .filter(other -> writesOtherDisk(copy, StoredVm.entry(copy.vm(), other, VmEntry.State.STOPPED)))
                .findFirst()
                .map(other -> new Verdict(
                        Finding.CONTESTED,
                        self + " and " + other.host() + " have differing definitions; "
                                + Phrases.differentDisks(
                                        "that on " + self,
                                        copy.disks(),
                                        "that on " + other.host(),
                                        other.machine().disks())));
    }

    private boolean writesOtherDisk(LocalCopy copy, VmEntry current) {
        Machine machine = current.machine();
        if (machine == null || machine.stored().equals(copy.digest())) {
            return false;
        }
        List<String> allowed = new ArrayList<>(
                KeptDefinitions.mustStay(copy, current) ? copy.upkeepOrNone().pending() : List.of());
        // The last run may have had a disk that its host's definition lacks, as after a migration without --persistent.
        catalog.entries()
                .vm(copy.vm())
                .map(VmEntry::machine)
                .filter(ran ->
                        ran.stored().equals(machine.stored()) && copy.disks().containsAll(machine.disks()))
                .ifPresent(ran -> allowed.addAll(ran.disks()));
        return KeptDefinitions.hasStaleDisk(copy.disks(), allowed, machine);
    }

    /**
     * Why a start from a current definition would still use old data: the VM has gone on with a local disk of the same
     * path elsewhere, as after a migration that copies the storage. The definition stays, because the file may return.
     */
    Optional<String> leftLocalDisk(LocalCopy copy) {
        Catalog entries = catalog.entries();
        VmEntry entry = entries.vm(copy.vm()).orElse(null);
        if (entry == null
                || entry.home().equals(self)
                || copy.run() >= entry.run()
                || copy.runsIn(bootId)
                || copy.isEditOf(entry)
                || !entries.policy(entry).hostsOrDefault().isEmpty()) {
            return Optional.empty();
        }
        Stream<Machine> latest = entries.isStopped(copy.vm())
                ? entries.usableCopies(copy.vm()).stream().map(StoredVm.Copy::machine)
                : Stream.ofNullable(entry.machine());
        return latest.filter(machine -> machine.home().equals(entry.home()))
                .flatMap(machine -> machine.parts().stream())
                .filter(part -> part.tiesToHost() && copy.disks().contains(part.need()))
                .findFirst()
                .map(part -> "the VM last ran on " + entry.home() + ", where " + part.need()
                        + " counts as local; if the file on " + self + " is current, run qf vm define "
                        + entry.profile().name() + " --force there, which loses what the VM wrote elsewhere");
    }

    /** An operator has moved the stopped VM on from this definition. */
    boolean isDisplaced(LocalCopy copy) {
        return !copy.runsIn(bootId) && catalog.copies().mustGo(copy.vm(), copy.digest());
    }

    /** The VM was taken from this host, and has gone on elsewhere. An older entry from elsewhere shows nothing. */
    boolean isLeftOver(LocalCopy copy) {
        return isLeftBehind(copy)
                && catalog.entries()
                        .vm(copy.vm())
                        .filter(entry -> !entry.home().equals(self) && entry.run() >= copy.run())
                        .isPresent();
    }

    boolean isLeftBehind(LocalCopy copy) {
        return copy.standing() != Standing.SPARE && !copy.runsIn(bootId);
    }
}
