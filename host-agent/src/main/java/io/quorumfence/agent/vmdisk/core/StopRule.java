package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Whether a VM is stopped here so that it can restart elsewhere. Whatever is in doubt leaves it alone. */
final class StopRule {
    /** A stop rests on a check that has just failed. */
    private static final long JUST_NS = 2 * Reads.SECOND;

    private static final long LISTED_NS = 15 * Reads.SECOND;

    /** What becomes of a VM with a bad disk. */
    sealed interface Verdict {}

    /** Only time is missing. */
    record Wait() implements Verdict {}

    record Keep(String why) implements Verdict {}

    record Stop(RunningVm.Disk disk, DiskSource source, HostId better) implements Verdict {}

    private record Loss(RunningVm.Disk disk, DiskSource source, Reads.Image image) {}

    private static final Keep NO_HOST = new Keep("no other host is known to have its disks and the memory for it");

    private final DiskSettings settings;
    private final Reads reads;

    StopRule(DiskSettings settings, Reads reads) {
        this.settings = settings;
        this.reads = reads;
    }

    Verdict judge(Guest guest, DiskSight sight, long nowNs) {
        if (guest.vm.sources().stream().anyMatch(source -> reads.of(source).hangs(nowNs))) {
            return new Keep("requests to its disk hang, so old writes may still land");
        }
        // The fence helper demotes only the resources that a VM writes.
        if (guest.vm.sources().stream()
                .anyMatch(source -> !source.written() && reads.of(source).result == ReadResult.FROZEN)) {
            return new Keep("DRBD holds its reads of a read-only disk, so its qemu could not end");
        }
        List<Loss> losses = losses(guest);
        if (losses.isEmpty()) {
            return new Keep(
                    guest.vm.sources().stream().anyMatch(settings::isInMaintenance)
                            ? "its storage is in maintenance"
                            : "the guest has had no error from it, other than lack of space");
        }
        Optional<String> objection = objection(guest, sight, nowNs);
        if (objection.isPresent()) {
            return new Keep(objection.get());
        }
        Map<HostId, Long> offers = guest.offers(nowNs);
        if (offers.isEmpty()) {
            return NO_HOST;
        }
        offers.keySet().removeIf(peer -> !sight.mayRestartOn().test(guest.vm.vm(), peer));
        if (offers.isEmpty()) {
            return new Keep("recovery would not restart it on any host that has its disks");
        }
        offers.keySet().retainAll(guest.refuge(nowNs).stream().toList());
        if (offers.isEmpty()) {
            return NO_HOST;
        }
        for (Loss loss : losses) {
            for (Map.Entry<HostId, Long> offer : offers.entrySet()) {
                if (isDue(guest, loss, offer.getKey(), offer.getValue(), nowNs)) {
                    return new Stop(loss.disk(), loss.source(), offer.getKey());
                }
            }
        }
        return new Wait();
    }

    /** Whether peers shall reserve memory for the VM. One that stays anyway must not take another's place. */
    boolean mayMove(Guest guest, DiskSight sight) {
        return !losses(guest).isEmpty()
                && sight.agent().whyNoStop(guest.vm.vm()).isEmpty();
    }

    /** A disk that has worked here again for {@code lostAfter}, but not for the VM's qemu. */
    Optional<RunningVm.Disk> brokenHandle(Guest guest) {
        return guest.vm.disks().stream()
                .filter(disk -> !disk.chain().isEmpty()
                        && guest.failure(disk).filter(last -> !last.full()).isPresent())
                .filter(disk -> guest.outage(disk.target()).explainsErrors())
                .filter(disk -> guest.outage(disk.target())
                        .failsOnlyForGuest(
                                reads.of(disk),
                                settings.lostAfterNs(disk.chain().get(0))))
                .findFirst();
    }

    /** Why a VM with such a disk is not restarted. It needs no peer, because this host could start it again. */
    Optional<String> whyNoRestart(Guest guest, DiskSight sight, long nowNs) {
        if (guest.vm.sources().stream().anyMatch(settings::isInMaintenance)) {
            return Optional.of("its storage is in maintenance");
        }
        if (!sight.mayRestartOn().test(guest.vm.vm(), settings.self())) {
            return Optional.of("recovery would not restart it on this host");
        }
        if (settings.cell().reaction().shadow()) {
            return Optional.of("this host is in shadow mode");
        }
        return objection(guest, sight, nowNs)
                .or(() -> Optional.of("this host could not start it again now")
                        .filter(any -> !sight.agent().takesVms()));
    }

    private static Optional<String> objection(Guest guest, DiskSight sight, long nowNs) {
        return Optional.of("Quorumfence is disabled")
                .filter(any -> sight.agent().isDisabled())
                .or(() -> obstacle(guest.vm, false))
                .or(() -> sight.agent().whyNoStop(guest.vm.vm()))
                .or(() -> oldList(guest, nowNs));
    }

    static Optional<String> oldList(Guest guest, long nowNs) {
        // The disk may have been detached since, and the host could not report the VM absent either.
        boolean isListOld = nowNs - guest.listedNs > LISTED_NS;
        return Optional.of("libvirt does not answer").filter(any -> isListOld);
    }

    private List<Loss> losses(Guest guest) {
        return guest.vm.disks().stream()
                .flatMap(disk -> disk.chain().stream().map(source -> new Loss(disk, source, reads.of(source))))
                .filter(loss -> loss.image().isLost() && isFelt(guest, loss))
                .filter(loss -> !settings.isInMaintenance(loss.source()))
                .toList();
    }

    /** A check goes by the disk's name, and qemu's own handle may still work when the name does not. */
    private static boolean isFelt(Guest guest, Loss loss) {
        return loss.image().result.isQuorumLost()
                || guest.isPausedUnexplained()
                || guest.failure(loss.disk())
                        .filter(failure -> !failure.full() && failure.atNs() >= loss.image().workedNs)
                        .isPresent();
    }

    /** Why no other host could take the VM, whatever it answers. A reset of this host empties its page cache. */
    static Optional<String> obstacle(RunningVm vm, boolean byReset) {
        if (vm.pause() == RunningVm.Pause.OTHER) {
            return Optional.of("it is paused for another reason");
        }
        for (RunningVm.Disk disk : vm.disks()) {
            if (disk.cached() && !byReset) {
                return Optional.of("writes to " + disk.target()
                        + " wait in this host's page cache and may still land; use cache='none'");
            }
            if (disk.copying()) {
                return Optional.of("a block job runs on " + disk.target());
            }
        }
        return Optional.empty();
    }

    /**
     * The time counts only while the peer is better off. After an outage of the whole storage one host is always the
     * last to get it back, and its VMs must not pay for that.
     */
    private boolean isDue(Guest guest, Loss loss, HostId peer, long offeredNs, long nowNs) {
        Reads.Image image = loss.image();
        long dueNs = Math.max(image.lostSinceNs, offeredNs) + settings.lostAfterNs(loss.source());
        // The last check of a slow round may be that of a disk which the guest does not use.
        boolean hasJustFailed = guest.vm.sources().stream()
                .map(reads::of)
                .anyMatch(any -> any.isLost() && nowNs - any.endedNs <= JUST_NS);
        boolean isConfirmed = image.endedNs >= dueNs && hasJustFailed;
        return image.lostSinceNs != Timing.NEVER && guest.hasOfferedAfter(peer, dueNs) && isConfirmed;
    }
}
