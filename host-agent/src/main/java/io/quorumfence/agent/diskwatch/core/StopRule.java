package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.fencing.core.base.Timing;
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
    record Wait(long dueNs) implements Verdict {}

    record Keep(String why) implements Verdict {}

    record Stop(RunningVm.Disk disk, DiskSource source, HostId better) implements Verdict {}

    private record Loss(RunningVm.Disk disk, DiskSource source, Reads.Image image) {}

    private static final Keep NO_HOST = new Keep("no other host is known to have its disks and the memory for it");

    private final DiskSettings settings;
    private final Reads reads;
    private final Acceptances accepted;

    StopRule(DiskSettings settings, Reads reads, Acceptances accepted) {
        this.accepted = accepted;
        this.settings = settings;
        this.reads = reads;
    }

    Verdict judge(WatchedVm guest, DiskView view, long nowNs) {
        if (guest.vm.sources().stream().anyMatch(source -> reads.of(source).hangs(nowNs))) {
            return new Keep("requests to its disk hang, so old writes may still land");
        }
        if (guest.vm.sources().stream().anyMatch(source -> holdsQemu(source, reads))) {
            return new Keep("DRBD holds its reads of a read-only disk, so its qemu could not end");
        }
        List<Loss> losses = losses(guest);
        if (losses.isEmpty()) {
            return new Keep(
                    guest.vm.sources().stream().anyMatch(settings::isInMaintenance)
                            ? "its storage is in maintenance"
                            : "the guest has had no error from it, other than lack of space");
        }
        Optional<String> objection = objection(guest, view, nowNs);
        if (objection.isPresent()) {
            return new Keep(objection.get());
        }
        Map<HostId, Long> offers = guest.offers(nowNs);
        if (offers.isEmpty()) {
            return NO_HOST;
        }
        offers.keySet().removeIf(peer -> !accepted.mayRestartOn(guest.vm.vm(), peer));
        if (offers.isEmpty()) {
            return new Keep(Acceptances.MISSING);
        }
        offers.keySet().retainAll(guest.refuge(nowNs).stream().toList());
        if (offers.isEmpty()) {
            return NO_HOST;
        }
        Map.Entry<HostId, Long> offer = offers.entrySet().iterator().next();
        long firstNs = Long.MAX_VALUE;
        for (Loss loss : losses) {
            long dueNs = dueNs(loss, offer.getValue(), nowNs);
            if (isDue(guest, loss, offer.getKey(), dueNs, nowNs)) {
                return new Stop(loss.disk(), loss.source(), offer.getKey());
            }
            firstNs = Math.min(firstNs, dueNs);
        }
        return new Wait(firstNs);
    }

    /** When it kills a VM, {@code qf-fence-helper} demotes only the DRBD resources that this VM writes. */
    static boolean holdsQemu(DiskSource source, Reads reads) {
        return !source.written() && reads.of(source).result == ReadResult.FROZEN;
    }

    /** Whether peers shall reserve memory for the VM. One that stays anyway must not take another's place. */
    boolean mayMove(WatchedVm guest, DiskView view) {
        return !losses(guest).isEmpty() && view.agent().whyNoStop(guest.vm.vm()).isEmpty();
    }

    /** A disk that has worked here again for {@code lostAfter}, but not for the VM's qemu. */
    Optional<RunningVm.Disk> brokenHandle(WatchedVm guest) {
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
    Optional<String> whyNoRestart(WatchedVm guest, DiskView view, long nowNs) {
        if (guest.vm.sources().stream().anyMatch(settings::isInMaintenance)) {
            return Optional.of("its storage is in maintenance");
        }
        if (settings.cell().reaction().shadow()) {
            return Optional.of("this host is in shadow mode");
        }
        return objection(guest, view, nowNs)
                .or(() -> Optional.of("this host could not start it again now")
                        .filter(any -> !view.agent().takesVms()))
                .or(() -> Optional.of(Acceptances.MISSING)
                        .filter(any -> !accepted.mayRestartOn(guest.vm.vm(), settings.self())));
    }

    private static Optional<String> objection(WatchedVm guest, DiskView view, long nowNs) {
        return Optional.of("Quorumfence is disabled")
                .filter(any -> view.agent().isDisabled())
                .or(() -> obstacle(guest.vm))
                .or(() -> view.agent().whyNoStop(guest.vm.vm()))
                .or(() -> oldList(guest, nowNs));
    }

    static Optional<String> oldList(WatchedVm guest, long nowNs) {
        // The disk may have been detached since, and the host could not report the VM absent either.
        boolean isListOld = nowNs - guest.listedNs > LISTED_NS;
        return Optional.of("libvirt does not answer").filter(any -> isListOld);
    }

    private List<Loss> losses(WatchedVm guest) {
        return guest.vm.disks().stream()
                .flatMap(disk -> disk.chain().stream().map(source -> new Loss(disk, source, reads.of(source))))
                .filter(loss -> loss.image().isLost() && isFelt(guest, loss))
                .filter(loss -> !settings.isInMaintenance(loss.source()))
                .toList();
    }

    /** A check goes by the disk's name, and qemu's own handle may still work when the name does not. */
    private static boolean isFelt(WatchedVm guest, Loss loss) {
        return loss.image().result.isQuorumLost()
                || guest.isPausedUnexplained()
                || guest.failure(loss.disk())
                        .filter(failure -> !failure.full() && failure.atNs() >= loss.image().workedNs)
                        .isPresent();
    }

    /** Why no other host could take the VM, whatever it answers. */
    static Optional<String> obstacle(RunningVm vm) {
        if (vm.pause() == RunningVm.Pause.OTHER) {
            return Optional.of("it is paused for another reason");
        }
        for (RunningVm.Disk disk : vm.disks()) {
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
    private long dueNs(Loss loss, long offeredNs, long nowNs) {
        long sinceNs = loss.image().lostSinceNs == Timing.NEVER ? nowNs : loss.image().lostSinceNs;
        return Math.max(sinceNs, offeredNs) + settings.lostAfterNs(loss.source());
    }

    private boolean isDue(WatchedVm guest, Loss loss, HostId peer, long dueNs, long nowNs) {
        Reads.Image image = loss.image();
        // The last check of a slow round may be that of a disk which the guest does not use.
        boolean hasJustFailed = guest.vm.sources().stream()
                .map(reads::of)
                .anyMatch(any -> any.isLost() && nowNs - any.endedNs <= JUST_NS);
        boolean isConfirmed = image.endedNs >= dueNs && hasJustFailed;
        return guest.hasOfferedAfter(peer, dueNs) && isConfirmed;
    }
}
