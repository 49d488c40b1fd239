package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Whether this host resets itself because its VMs' disks hang. A reset ends every VM, so each must have hung for
 * {@code lostAfter} while another host could read its disks and kept memory for it. Whatever is in doubt prevents it.
 */
final class ResetRule {
    private final DiskSettings settings;
    private final Reads reads;
    private final Turns turns;
    private DiskInput.Writes writes = new DiskInput.Writes(false, Timing.NEVER);
    /** Since when the disks of all VMs have hung. */
    private long sinceNs = Timing.NEVER;

    /** Since when this host has had the turn, with nothing else in the way. */
    private long readyNs = Timing.NEVER;

    private Optional<String> obstacle = Optional.empty();

    ResetRule(DiskSettings settings, Reads reads, Turns turns) {
        this.settings = settings;
        this.reads = reads;
        this.turns = turns;
    }

    void seen(DiskInput.Writes now) {
        writes = now;
    }

    /** Nobody has watched for a while, and the disks may have worked meanwhile. */
    void forget() {
        sinceNs = Timing.NEVER;
    }

    /** Whether peers shall check the disks of all VMs, and reserve memory for them. */
    boolean wantsOffers() {
        return sinceNs != Timing.NEVER;
    }

    /** Why a VM with a hanging disk is still here; empty if the rule is off or the VM has another trouble. */
    Optional<String> whyKept(Guest guest, long nowNs) {
        return obstacle.filter(any -> hangs(guest, nowNs));
    }

    void tick(Collection<Guest> guests, DiskSight sight, long nowNs, List<DiskCommand> out) {
        long wasReadyNs = readyNs;
        readyNs = Timing.NEVER;
        obstacle = Optional.empty();
        if (!settings.resetsHost() || guests.stream().noneMatch(guest -> hangs(guest, nowNs))) {
            forget();
            return;
        }
        List<VmId> vms = guests.stream().map(guest -> guest.vm.vm()).toList();
        obstacle = firstOf(guests, guest -> ownObstacle(guest, nowNs));
        if (obstacle.isPresent()) {
            forget();
            return;
        }
        sinceNs = sinceNs == Timing.NEVER ? nowNs : sinceNs;
        obstacle = sight.agent()
                .whyNoReset(vms)
                .or(() -> Optional.of("no guest is known to wait for a write").filter(any -> !writes.isAnyPending()))
                .or(() -> firstOf(guests, guest -> lackOfRefuge(guest, sight, nowNs)));
        if (obstacle.isPresent()) {
            return;
        }
        obstacle = Optional.of("this host will reset itself when no other host is being reset");
        if (guests.stream().allMatch(guest -> isDue(guest, nowNs)) && turns.take(nowNs, out)) {
            readyNs = wasReadyNs == Timing.NEVER ? nowNs : wasReadyNs;
            if (guests.stream().allMatch(guest -> isStillOffered(guest, nowNs))) {
                out.add(new DiskCommand.TellAgent(new LocalObservation.DisksHang(vms, nowNs)));
            }
        }
    }

    /** The peer's disks may have begun to hang too while this host waited for its turn. */
    private boolean isStillOffered(Guest guest, long nowNs) {
        return guest.hasOfferedAfter(guest.refuge(nowNs).orElseThrow(), readyNs);
    }

    private static Optional<String> firstOf(Collection<Guest> guests, Function<Guest, Optional<String>> obstacles) {
        return guests.stream()
                .flatMap(guest -> obstacles.apply(guest).stream()
                        .map(why -> "this host is not reset because of VM " + guest.vm.name() + ": " + why))
                .findFirst();
    }

    /** No disk that the guest writes works, and one hangs. A medium on a hung server harms no guest by itself. */
    private boolean hangs(Guest guest, long nowNs) {
        List<Reads.Image> written = guest.vm.sources().stream()
                .filter(DiskSource::written)
                .map(reads::of)
                .toList();
        return written.stream().allMatch(image -> image.hangs(nowNs) || image.isLost())
                && written.stream().anyMatch(image -> image.hangs(nowNs));
    }

    private Optional<String> ownObstacle(Guest guest, long nowNs) {
        if (!hangs(guest, nowNs)) {
            return Optional.of("not all of its disks hang");
        }
        if (guest.vm.sources().stream().anyMatch(settings::isInMaintenance)) {
            return Optional.of("its storage is in maintenance");
        }
        return StopRule.obstacle(guest.vm, true).or(() -> StopRule.oldList(guest, nowNs));
    }

    private static Optional<String> lackOfRefuge(Guest guest, DiskSight sight, long nowNs) {
        return guest.refuge(nowNs)
                        .filter(peer -> sight.mayRestartOn().test(guest.vm.vm(), peer))
                        .isPresent()
                ? Optional.empty()
                : Optional.of("no other host is known to have its disks and the memory for it");
    }

    /** The agent's reads use a new client, so only the guests' own counters show that their clients hang too. */
    private boolean isDue(Guest guest, long nowNs) {
        HostId peer = guest.refuge(nowNs).orElseThrow();
        long offeredNs = Objects.requireNonNull(guest.offers(nowNs).get(peer));
        long lostAfterNs = guest.vm.sources().stream()
                .mapToLong(settings::lostAfterNs)
                .max()
                .orElseThrow();
        return guest.hasOfferedAfter(peer, Math.max(Math.max(sinceNs, offeredNs), writes.completedNs()) + lostAfterNs);
    }
}
