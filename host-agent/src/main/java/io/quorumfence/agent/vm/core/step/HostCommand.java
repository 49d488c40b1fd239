package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.AwayChanges;
import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.core.Qemus;
import io.quorumfence.agent.vm.core.SecondWriters;
import io.quorumfence.agent.vm.core.Writer;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.migration.HostChecks;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.core.run.PendingStop;
import io.quorumfence.agent.vm.core.shutdown.CellShutdown;
import io.quorumfence.agent.vm.core.shutdown.ShutdownBinding;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.GuestStates;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What recovery asks of the host. The adapter ends each command once, with a result of type {@code R} or a failure. No
 * command has a time limit unless it says so.
 */
public sealed interface HostCommand<R> {

    /** The result of a command that has no other. */
    enum Done {
        DONE
    }

    record Log(boolean isWarning, String text) implements HostCommand<Done> {}

    /** A step has thrown this. Recovery goes on. */
    record ReportBug(Throwable bug) implements HostCommand<Done> {}

    /** Hands an answer to a {@link HostInput.Caller}. */
    record Reply(Runnable delivery) implements HostCommand<Done> {}

    /** These entries are new or have changed. */
    record LearnNames(List<VmEntry> entries) implements HostCommand<Done> {}

    /** Whether the disk has a catalog, or else whether an earlier process of this boot had one. */
    record FindCatalog(boolean ofThisBoot) implements HostCommand<Boolean> {}

    /** Reads what an earlier process of this boot had under way, and begins to answer {@code qf-drain}. */
    record Inherit() implements HostCommand<Inherited> {}

    /** @param reports those that this host's stand-in has received */
    record Inherited(
            Stops stops,
            List<MigrationNote> migrations,
            List<Handover> handovers,
            List<HostInput.ChangesReported> reports) {}

    /** Replaces the stand-in's watch list. Such commands end in the order in which they began. */
    record Watch(List<AwayChanges.Watched> vms) implements HostCommand<Done> {}

    /** @param supervisedNs on the kernel's monotonic clock, which all processes of one boot share */
    record MigrationNote(Migrate order, long supervisedNs) {}

    /** Keeps the orders for the next process, which would otherwise take a guest's end for its owner's wish. */
    record Stops(List<PendingStop> guests, CellShutdown.@Nullable Taken cell) implements HostCommand<Done> {
        public static final Stops NONE = new Stops(List.of(), null);
    }

    /** Names the catalog's files, the largest first: those of deleted VMs hold no definition. */
    record ListCatalog() implements HostCommand<List<String>> {}

    /** Reads those files, by name and in that order. A damaged one is empty. */
    record LoadCatalog(List<String> names) implements HostCommand<Map<String, Optional<Record>>> {}

    /** Writes these files durably, in the map's order, and then deletes the obsolete ones. */
    record SaveCatalog(Map<String, Record> files, List<String> obsolete) implements HostCommand<Done> {}

    /** A long poll of a peer's catalog. It fails after some seconds without an answer. */
    record FetchChanges(HostId peer, RecoveryCalls.Cursor cursor) implements HostCommand<RecoveryCalls.Feed> {}

    record FetchDefinitions(HostId peer, List<VmId> vms) implements HostCommand<Bundle> {}

    /** Lists the VMs as they are after this command. What is known of the changed ones is read again. */
    record ListVms(Set<VmId> changed) implements HostCommand<Listing> {}

    record Listing(Map<VmId, Hypervisor.Active> active, Map<VmId, Hypervisor.Stored> stored) {}

    /**
     * Completes a scan that has listed the VMs.
     *
     * @param published the catalog's entries of the active VMs
     * @param inactive the other VMs to describe
     * @param ended the VMs that should be active and are not
     */
    record Describe(
            long begunNs,
            Scan.Cell cell,
            Listing listing,
            Map<VmId, VmEntry> published,
            Set<VmId> inactive,
            List<LastRun> ended)
            implements HostCommand<Scan> {}

    /** @param firmware its UEFI variables and TPM state, as they were published */
    record LastRun(VmId vm, String name, List<Definition.SealedFile> firmware) {}

    /** Begins the probes that are due for these VMs' parts. */
    record Probe(Scan scan, List<VmEntry> vms, boolean isCrowded) implements HostCommand<Done> {}

    /**
     * By definition, what is known so far.
     *
     * @param refused why the hypervisor refuses its trial
     * @param denied completes "the host ..." if its qemu may not open an image
     */
    record Tried(Map<String, String> refused, Map<String, String> denied) {
        @Override
        public String toString() {
            return "Tried[hidden]";
        }
    }

    /** It changes nothing. */
    record TryDefinitions(Set<String> definitions) implements HostCommand<Tried> {
        @Override
        public String toString() {
            return "TryDefinitions[hidden]";
        }
    }

    /** What the probes have found so far. Does not block. */
    record Assess(List<VmEntry> vms) implements HostCommand<Assessment> {}

    /** @param missing the needs that this host lacks, for entries without a machine */
    record Assessment(
            List<RecoveryCalls.Finding> findings,
            List<String> missing,
            List<RecoveryCalls.Obstacle> obstacles,
            long totalMiB,
            long availableMiB,
            HugePages hugePages,
            Optional<HostUsage> usage,
            MigrationReport estimates,
            boolean isShuttingDown) {}

    /** The firmware state that a VM has left, if its process has crashed. It does not call the hypervisor. */
    record FindCrash(LastRun run) implements HostCommand<Optional<List<Definition.SealedFile>>> {}

    /** Carries out an action that changes something in the hypervisor. */
    record Apply(HostAction action) implements HostCommand<Done> {}

    /** Deletes the checkpoints whose bitmaps are broken, and returns their names. */
    record DropCheckpoints(VmId vm) implements HostCommand<List<String>> {}

    /** Opens a connection to the hypervisor, and returns its number. */
    record Connect() implements HostCommand<Long> {}

    record Disconnect(long connection) implements HostCommand<Done> {}

    record LookAtImages(LeftImages.Question question) implements HostCommand<LeftImages.Look> {}

    /**
     * Looks afresh at these parts, and for images on top of the disks among them.
     *
     * @param known the needs of images that VMs of the catalog use, which are no unknown overlays
     * @param proof the fence claim on which the permit rests. The VM's last host has made no image since
     */
    record CheckStart(List<Part> parts, List<Machine.Leftover> leftovers, Set<String> known, Optional<FenceToken> proof)
            implements HostCommand<Checked> {}

    /** Prepares the {@link CheckStart} of VMs whose host may soon be proven gone. It changes nothing. */
    record LookAhead(List<Part> parts) implements HostCommand<Done> {}

    /** @param overlay an image that lies on one of the VM's disks and may be newer */
    record Checked(Map<String, Part.View> views, Optional<String> overlay) {}

    /** Asks the fencing core. Empty if the VM may start now. */
    record Redeem(long permit, VmId vm) implements HostCommand<Optional<ReplyCommand.ReplyRefused>> {}

    /** @param isIdle nobody is starting its VM, so it may end although it was redeemed */
    record EndPermit(long permit, boolean isIdle) implements HostCommand<Done> {}

    /** Returns the id of the new run. */
    record Launch(long connection, Hypervisor.Launch launch) implements HostCommand<Long> {}

    record StopGuest(long connection, VmId vm, long id, Hypervisor.StopMeans means) implements HostCommand<Done> {}

    /** Reads what {@link SaveBinding} has put on the host's disk. */
    record LoadBinding() implements HostCommand<Optional<ShutdownBinding.Memory>> {}

    record SaveBinding(ShutdownBinding.Memory memory) implements HostCommand<Done> {}

    record PowerOff() implements HostCommand<Done> {}

    /** Notes the migration for the next process, and ends with libvirt's call. The guest arrives paused. */
    record MigrateVm(Handover handover) implements HostCommand<Done> {}

    /**
     * Waits for up to a second while libvirt has the job, and ends at once when that has been confirmed.
     *
     * @param awaitsJob it also waits while libvirt has none
     */
    record ReadSource(Handover handover, boolean awaitsJob) implements HostCommand<Handover.Source> {}

    /** Keeps the outcome for the next process. */
    record SaveHandover(Handover handover) implements HostCommand<Done> {}

    /** Has the destination's libvirt release its copy. It succeeds if that has none, and has a time limit. */
    record ReleaseCopy(Handover handover) implements HostCommand<Done> {}

    /** The same to end that copy. */
    record DiscardCopy(Handover handover) implements HostCommand<Done> {}

    /** Resumes the guest here if it is still {@link Handover.Source#HELD}. It has a time limit. */
    record ResumeSource(Handover handover) implements HostCommand<Done> {}

    record EndHandover(Handover handover) implements HostCommand<Done> {}

    /** Renews the note, and reads the statistics within two seconds. */
    record ReadMigration(Migrate order) implements HostCommand<Hypervisor.MigrationJob> {}

    /** Changes a migration that is under way. */
    record Steer(VmId vm, Means means, long amount) implements HostCommand<Done> {
        public enum Means {
            /** The amount is in milliseconds. */
            ALLOW_PAUSE,
            /** The amount is in percent. */
            LIMIT_THROTTLE,
            ABORT,
            DISCONNECT
        }
    }

    record IsActive(VmId vm) implements HostCommand<Boolean> {}

    /** Removes the note. True if the migration was aborted while no agent supervised it. */
    record EndMigration(VmId vm) implements HostCommand<Boolean> {}

    record ReadImages(HostInput.Images images) implements HostCommand<DiskGuard.Request> {}

    /** Asks this host and the peers, for two seconds at most, which VMs have just got one of the images. */
    record FindChangedVms(DiskGuard.Request start, List<HostId> peers) implements HostCommand<List<ChangedVm>> {}

    /** The images that these VMs of this host have now, where that is known without the hypervisor. */
    record ReadRivals(List<VmEntry> rivals) implements HostCommand<Map<VmId, List<Part>>> {}

    /** Reads libvirt's files about its active VMs. It waits neither for libvirt nor for a storage. */
    record ReadWriters() implements HostCommand<WritersSeen> {}

    /** @param isShadow this host only reports */
    record WritersSeen(List<ActiveQemu> vms, boolean isShadow) {}

    /** It fails after two seconds without an answer. */
    record AskWriters(HostId peer, Writer.Question question) implements HostCommand<Writer.Answer> {}

    record PauseOrResume(SecondWriters.Step step) implements HostCommand<Done> {}

    /** Keeps them for the next process of this boot. */
    record SaveWriters(List<SecondWriters.Kept> writers) implements HostCommand<Done> {}

    record LoadWriters() implements HostCommand<List<SecondWriters.Kept>> {}

    record RunHealthCommand() implements HostCommand<Health> {}

    /** @param detail the reason that the command gave, or how it failed */
    record Health(HostChecks.Verdict verdict, String detail) {}

    /** For each network that has an uplink here, the devices without carrier. */
    record ReadLinks(List<VmEntry> vms) implements HostCommand<Map<String, String>> {}

    record ReadGuests() implements HostCommand<GuestsSeen> {}

    /** @param anyDiskTrouble the disk of some VM on this host fails or stands still */
    record GuestsSeen(GuestStates.Panics panics, Predicate<VmId> hasDiskTrouble, boolean anyDiskTrouble) {}

    record AskGuest(Guests.Ask ask) implements HostCommand<GuestStates.Answer> {}

    record ReadQemus() implements HostCommand<QemusSeen> {}

    record QemusSeen(Map<VmId, GuestStates.Qemu> qemus, Predicate<VmId> hasDiskTrouble) {}

    /** Whether a command waits for the qemu. */
    record AskQemu(Qemus.Ask ask) implements HostCommand<Boolean> {}

    record ResetGuest(Guests.Ask ask, boolean hasPanicked) implements HostCommand<Done> {}
}
