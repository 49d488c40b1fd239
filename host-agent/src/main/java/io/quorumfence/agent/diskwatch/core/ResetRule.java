package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.LocalObservation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Whether this host resets itself, because a VM has lost its disk and cannot be ended safely: the kernel would still
 * hold its writes. A reset ends every VM. So the VMs that work must migrate away first, and each of the others must
 * have been without its disk for {@code lostAfter} while another host could read it. Whatever is in doubt prevents it.
 */
final class ResetRule {
    /** So long before the reset, the VMs that work begin to migrate. */
    private static final long NOTICE_NS = 90 * Reads.SECOND;

    /** An ended VM has this long to get rid of its last writes. */
    private static final long LAST_WRITES_NS = 30 * Reads.SECOND;

    private final DiskSettings settings;
    private final Reads reads;
    private final Turns turns;
    private final Acceptances accepted;

    /** Since when a VM here could not be ended safely, as far as this agent has watched without a gap. */
    private long sinceNs = Timing.NEVER;

    /** Since when this host has had the turn, with nothing else in the way. */
    private long readyNs = Timing.NEVER;

    /** The earliest time of the reset, unless there is an obstacle. */
    private long dueNs = Timing.NEVER;

    private Optional<String> obstacle = Optional.empty();
    private boolean awaitsMigrations;

    ResetRule(DiskSettings settings, Reads reads, Turns turns, Acceptances accepted) {
        this.settings = settings;
        this.reads = reads;
        this.turns = turns;
        this.accepted = accepted;
    }

    /** Nobody has watched for a while, and the disks may have worked meanwhile. */
    void forget() {
        sinceNs = Timing.NEVER;
    }

    /** Whether a reset may end the VM. Its disks are then checked often, here and on the other hosts. */
    boolean concerns(WatchedVm guest, long nowNs) {
        return sinceNs != Timing.NEVER && !works(guest, nowNs);
    }

    /** Whether a reset is considered, and other VMs would have to leave first. */
    boolean awaitsMigrations() {
        return awaitsMigrations;
    }

    /** Why a VM that has lost its disk is still here; empty if no reset is considered. */
    Optional<String> whyKept(WatchedVm guest, long nowNs) {
        return obstacle.or(() -> plan(nowNs)).filter(any -> isHit(guest, nowNs));
    }

    /** When the reset will end the VM, if nothing but time and migrations are missing. */
    Optional<Long> dueNs(WatchedVm guest, long nowNs) {
        return Optional.of(dueNs).filter(known -> known != Timing.NEVER && isHit(guest, nowNs));
    }

    /** On this alert the planner migrates the VMs that work. */
    Optional<DiskAlert> alert(long nowNs) {
        return plan(nowNs)
                .filter(any -> dueNs - nowNs <= NOTICE_NS)
                .map(plan -> new DiskAlert(
                        AlertCode.RESET_PENDING,
                        null,
                        "",
                        "",
                        "Disks hang on " + settings.self() + " and work on another host, so " + plan + "."));
    }

    private Optional<String> plan(long nowNs) {
        String condition = awaitsMigrations
                ? " once its other VMs have migrated"
                : dueNs > nowNs ? "" : " as soon as the other hosts agree";
        return Optional.of(settings.self() + " will reset itself" + DiskAlert.countdown(dueNs, nowNs) + condition)
                .filter(any -> dueNs != Timing.NEVER);
    }

    /** @param ended the VMs whose process is gone while the kernel may still hold their writes */
    void tick(
            Collection<WatchedVm> running, List<WatchedVm> ended, DiskFacts agent, long nowNs, List<DiskCommand> out) {
        long wasReadyNs = readyNs;
        readyNs = Timing.NEVER;
        dueNs = Timing.NEVER;
        obstacle = Optional.empty();
        awaitsMigrations = false;
        List<WatchedVm> hit = new ArrayList<>(
                running.stream().filter(guest -> isHit(guest, nowNs)).toList());
        ended.stream()
                .filter(guest -> isHit(guest, nowNs) && accepted.mayRestart(guest.vm.vm()))
                .forEach(hit::add);
        List<WatchedVm> stuck =
                hit.stream().filter(guest -> isStuck(guest, nowNs)).toList();
        running.stream().filter(guest -> waits(guest, nowNs)).forEach(guest -> turns.hangs(guest.vm.vm(), nowNs));
        if (!settings.resetsHost() || stuck.isEmpty()) {
            forget();
            return;
        }
        sinceNs = sinceNs == Timing.NEVER ? nowNs : sinceNs;
        List<WatchedVm> others =
                running.stream().filter(guest -> !isHit(guest, nowNs)).toList();
        awaitsMigrations = !others.isEmpty();
        obstacle = firstOf(hit, guest -> ownObstacle(guest, nowNs))
                .or(() -> firstOf(others, guest -> whyNoMigration(guest, nowNs)))
                .or(() -> agent.whyNoReset(ids(Stream.concat(running.stream(), ended.stream()))))
                .or(() -> Optional.of("no guest is known to wait for its disk")
                        .filter(any -> stuck.stream().noneMatch(guest -> waits(guest, nowNs))))
                .or(() -> firstOf(hit, guest -> lackOfRefuge(guest, nowNs)));
        if (obstacle.isPresent()) {
            return;
        }
        dueNs = hit.stream().mapToLong(guest -> earliestNs(guest, nowNs)).max().orElseThrow();
        if (!awaitsMigrations && areOfferedAfter(hit, dueNs, nowNs) && turns.take(nowNs, out)) {
            readyNs = wasReadyNs == Timing.NEVER ? nowNs : wasReadyNs;
            // The peer's disks may have begun to hang too while this host waited for its turn.
            if (areOfferedAfter(hit, readyNs, nowNs)) {
                List<VmId> vms = ids(Stream.concat(hit.stream(), ended.stream()).distinct());
                out.add(new DiskCommand.TellAgent(new LocalObservation.DisksHang(vms, nowNs)));
            }
        }
        if (turns.isVetoed(nowNs)) {
            obstacle = Optional.of("the VMs of a host that has reset itself hang on their new host too");
        }
    }

    private static List<VmId> ids(Stream<WatchedVm> guests) {
        return guests.map(guest -> guest.vm.vm()).toList();
    }

    private static boolean areOfferedAfter(List<WatchedVm> guests, long fromNs, long nowNs) {
        return guests.stream()
                .allMatch(guest -> guest.hasOfferedAfter(guest.refuge(nowNs).orElseThrow(), fromNs));
    }

    private static Optional<String> firstOf(
            Collection<WatchedVm> guests, Function<WatchedVm, Optional<String>> obstacles) {
        return guests.stream()
                .flatMap(guest -> obstacles.apply(guest).stream()
                        .map(why -> "this host is not reset because of VM " + guest.vm.name() + ": " + why))
                .findFirst();
    }

    private List<RunningVm.Disk> badDisks(WatchedVm guest, long nowNs) {
        return guest.vm.disks().stream()
                .filter(disk -> reads.of(disk).stream().anyMatch(image -> image.isBad(nowNs)))
                .toList();
    }

    /** The guest waits for a bad disk, or has no other to write. A medium on a hung server harms no guest by itself. */
    private boolean isHit(WatchedVm guest, long nowNs) {
        if (guest.badSinceNs == Timing.NEVER) {
            return false;
        }
        List<RunningVm.Disk> written =
                guest.vm.disks().stream().filter(RunningVm.Disk::isWritten).toList();
        return waits(guest, nowNs)
                || (!written.isEmpty() && badDisks(guest, nowNs).containsAll(written));
    }

    /** The agent's reads use a new client, so only the guest's own requests show that its client is affected too. */
    private boolean waits(WatchedVm guest, long nowNs) {
        return guest.badSinceNs != Timing.NEVER
                && badDisks(guest, nowNs).stream()
                        .filter(RunningVm.Disk::isWritten)
                        .anyMatch(disk -> guest.hasEnded()
                                || guest.isPending(disk)
                                || guest.isPausedUnexplained()
                                || guest.failure(disk)
                                        .filter(last -> !last.full())
                                        .isPresent());
    }

    /** Whether {@link StopRule} can never free the VM. */
    private boolean isStuck(WatchedVm guest, long nowNs) {
        return guest.hasEnded()
                ? nowNs - guest.endedNs >= LAST_WRITES_NS
                : guest.vm.sources().stream()
                        .anyMatch(source -> reads.of(source).neverEnds(nowNs) || StopRule.holdsQemu(source, reads));
    }

    /** A migration that meets a hanging disk freezes its guest. So each check must be newer than the trouble. */
    private boolean works(WatchedVm guest, long nowNs) {
        return guest.vm.sources().stream()
                .filter(source -> source.kind() != DiskSource.Kind.OTHER)
                .map(reads::of)
                .allMatch(image -> image.begunNs >= sinceNs && !image.isBad(nowNs));
    }

    private Optional<String> whyNoMigration(WatchedVm guest, long nowNs) {
        if (!works(guest, nowNs)) {
            return Optional.of("it has a disk that may still work, and one that may keep it from migrating");
        }
        return Optional.of("its disks work, and recovery cannot migrate it")
                .filter(any -> !accepted.willMigrate(guest.vm.vm()));
    }

    private Optional<String> ownObstacle(WatchedVm guest, long nowNs) {
        if (turns.hasComeFromReset(guest.vm.vm(), nowNs)) {
            return Optional.of("its last host was reset for the same reason");
        }
        if (guest.vm.sources().stream().anyMatch(settings::isInMaintenance)) {
            return Optional.of("its storage is in maintenance");
        }
        return guest.hasEnded()
                ? Optional.empty()
                : StopRule.obstacle(guest.vm).or(() -> StopRule.oldList(guest, nowNs));
    }

    private Optional<String> lackOfRefuge(WatchedVm guest, long nowNs) {
        if (!accepted.mayRestart(guest.vm.vm())) {
            return Optional.of(Acceptances.MISSING);
        }
        return guest.refuge(nowNs)
                        .filter(peer -> accepted.mayRestartOn(guest.vm.vm(), peer))
                        .isPresent()
                ? Optional.empty()
                : Optional.of("no other host is known to have its disks and the memory for it");
    }

    /** Slow is not lost: the time starts over whenever a read of the agent or a write of the guest completes. */
    private long earliestNs(WatchedVm guest, long nowNs) {
        HostId peer = guest.refuge(nowNs).orElseThrow();
        long fromNs = Objects.requireNonNull(guest.offers(nowNs).get(peer));
        long lostAfterNs = 0;
        for (RunningVm.Disk disk : badDisks(guest, nowNs)) {
            fromNs = Math.max(fromNs, guest.completedNs(disk));
            for (DiskSource source : disk.chain()) {
                lostAfterNs = Math.max(lostAfterNs, settings.lostAfterNs(source));
                if (reads.of(source).isBad(nowNs)) {
                    fromNs = Math.max(fromNs, reads.of(source).maybeWorkedNs);
                }
            }
        }
        return fromNs + lostAfterNs;
    }
}
