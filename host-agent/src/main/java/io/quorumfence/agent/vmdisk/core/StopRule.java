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
        List<Loss> losses = guest.vm.disks().stream()
                .flatMap(disk -> disk.chain().stream().map(source -> new Loss(disk, source, reads.of(source))))
                .filter(loss -> loss.image().isLost() && isFelt(guest, loss))
                .filter(loss -> !settings.isInMaintenance(loss.source()))
                .toList();
        if (losses.isEmpty()) {
            return new Keep(
                    guest.vm.sources().stream().anyMatch(settings::isInMaintenance)
                            ? "its storage is in maintenance"
                            : "the guest has had no error from it, other than lack of space");
        }
        Optional<String> obstacle = obstacle(guest.vm).or(() -> sight.agent().whyNoStop(guest.vm.vm()));
        if (obstacle.isPresent()) {
            return new Keep(obstacle.get());
        }
        // The disk may have been detached since, and the host could not report the VM absent either.
        if (nowNs - guest.listedNs > LISTED_NS) {
            return new Keep("libvirt does not answer");
        }
        Map<HostId, Long> offers = guest.offers(nowNs);
        if (offers.isEmpty()) {
            return new Keep("no other host is known to have its disks and the memory for it");
        }
        offers.keySet().removeIf(peer -> !sight.mayRestartOn().test(guest.vm.vm(), peer));
        if (offers.isEmpty()) {
            return new Keep("recovery would not restart it on any host that has its disks");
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

    /** A check goes by the disk's name, and qemu's own handle may still work when the name does not. */
    private static boolean isFelt(Guest guest, Loss loss) {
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
            if (disk.cached()) {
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
        return image.lostSinceNs != Timing.NEVER
                && guest.hasOfferedAfter(peer, dueNs)
                && image.endedNs >= dueNs
                && nowNs - image.endedNs <= JUST_NS;
    }
}
