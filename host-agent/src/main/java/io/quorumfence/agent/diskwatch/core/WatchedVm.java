package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One run of a VM on this host: its errors, the attempts to resume it, and which hosts could take it. */
final class WatchedVm {
    /** Longer than the pause between two attempts to resume, so that an alert does not flap with them. */
    private static final long QUIET_NS = 15 * Reads.SECOND;

    private static final long FIRST_RETRY_NS = 2 * Reads.SECOND;
    private static final long LAST_RETRY_NS = 8 * Reads.SECOND;
    private static final long EVENT_NS = 3 * Reads.SECOND;
    /** A peer that has not said yes for so long starts over. */
    private static final long OFFER_NS = 10 * Reads.SECOND;

    /** The latest error of a disk. */
    record Failure(boolean full, long atNs) {}

    /** A peer has said yes to every question in this time. */
    private record Offer(long sinceNs, long lastNs) {}

    RunningVm vm;
    long listedNs;
    /** Since when a disk has been lost or has hung. */
    long badSinceNs = Timing.NEVER;
    /** When the agent's core was last asked to stop it. */
    long stopAskedNs = Timing.NEVER;

    /** When libvirt no longer listed it. */
    long endedNs = Timing.NEVER;

    private final Map<String, DiskInput.Counter> counters = new HashMap<>();
    private final Map<String, Failure> failures = new LinkedHashMap<>();
    private final Map<HostId, Offer> offers = new TreeMap<>();
    private final Map<String, Outage> outages = new HashMap<>();

    /** The one peer that keeps memory for it, so that the others have theirs for other VMs. */
    private Optional<HostId> reservedOn = Optional.empty();
    /** When the present pause for an error was first listed. */
    private long pausedNs = Timing.NEVER;

    private boolean isResuming;
    private long resumedNs = Timing.NEVER;
    private long retryNs;

    WatchedVm(RunningVm vm, long nowNs) {
        this.vm = vm;
        listed(vm, nowNs, nowNs);
    }

    void listed(RunningVm now, long begunNs, long nowNs) {
        if (!now.disks().equals(vm.disks())) {
            offers.clear();
        }
        vm = now;
        listedNs = begunNs;
        if (now.pause() != RunningVm.Pause.IO_ERROR) {
            pausedNs = Timing.NEVER;
        } else if (pausedNs == Timing.NEVER && begunNs >= resumedNs) {
            pausedNs = nowNs;
        }
    }

    void failed(String target, boolean full, long nowNs) {
        failures.put(target, new Failure(full, nowNs));
        if (!full) {
            outage(target).failed(nowNs);
        }
    }

    boolean hasEnded() {
        return endedNs != Timing.NEVER;
    }

    void counted(DiskInput.Counter counter) {
        counters.put(counter.target(), counter);
    }

    boolean isPending(RunningVm.Disk disk) {
        DiskInput.Counter counter = counters.get(disk.target());
        return counter != null && counter.isPending();
    }

    /** When a write of the guest was last found completed. */
    long completedNs(RunningVm.Disk disk) {
        DiskInput.Counter counter = counters.get(disk.target());
        return counter == null ? Timing.NEVER : counter.completedNs();
    }

    Outage outage(String target) {
        return outages.computeIfAbsent(target, any -> new Outage());
    }

    boolean mayBeHarmed(long nowNs) {
        return outages.values().stream().anyMatch(outage -> outage.mayHaveHarmedGuest(nowNs));
    }

    Optional<Failure> failure(RunningVm.Disk disk) {
        return Optional.ofNullable(failures.get(disk.target()));
    }

    boolean isPausedForError() {
        return vm.pause() == RunningVm.Pause.IO_ERROR;
    }

    /** The pause began while no agent listened, so any disk may be the cause. */
    boolean isPausedUnexplained() {
        return isPausedForError() && failures.isEmpty();
    }

    /** libvirt's list can show a pause a moment before its event names the disk. */
    boolean hasWaitedForEvent(long nowNs) {
        return isPausedForError() && nowNs - pausedNs >= EVENT_NS;
    }

    boolean hasErrors() {
        return isPausedForError() || !failures.isEmpty();
    }

    /** An error stands until the guest runs, its disk can be read, and no further error has come for a while. */
    void forgetOldErrors(Reads reads, long nowNs) {
        if (failures.isEmpty() || isPausedForError()) {
            return;
        }
        failures.entrySet()
                .removeIf(entry -> nowNs - entry.getValue().atNs() > QUIET_NS
                        && vm.disks().stream()
                                .filter(disk -> disk.target().equals(entry.getKey()))
                                .flatMap(disk -> disk.chain().stream())
                                .map(reads::of)
                                .noneMatch(image -> image.isBad(nowNs)));
    }

    /**
     * A read cannot tell whether there is space again, so the guest tries. qemu repeats the failed request, and pauses
     * again without showing the guest an error if that still fails.
     */
    void resume(Reads reads, long nowNs, List<DiskCommand> out) {
        boolean isDue = pausedNs != Timing.NEVER && !isResuming && nowNs - resumedNs >= retryNs;
        if (isDue && failedSources().stream().allMatch(source -> mayWork(source, reads.of(source), nowNs))) {
            boolean isAgain = nowNs - resumedNs < 2 * QUIET_NS;
            retryNs = isAgain ? Math.min(LAST_RETRY_NS, 2 * retryNs) : FIRST_RETRY_NS;
            isResuming = true;
            out.add(new DiskCommand.Resume(vm.vm(), vm.run()));
        }
    }

    private List<DiskSource> failedSources() {
        return vm.disks().stream()
                .filter(disk -> failures.isEmpty() || failures.containsKey(disk.target()))
                .flatMap(disk -> disk.chain().stream())
                .toList();
    }

    private boolean mayWork(DiskSource source, Reads.Image image, long nowNs) {
        return source.kind() == DiskSource.Kind.OTHER
                || (image.begunNs >= pausedNs && !image.isLost() && !image.hangs(nowNs));
    }

    void resumeEnded(long nowNs) {
        isResuming = false;
        resumedNs = nowNs;
        pausedNs = Timing.NEVER;
    }

    /** The peer that has its disks and has reserved its memory. */
    Optional<HostId> refuge(long nowNs) {
        return reservedOn.filter(offers(nowNs)::containsKey);
    }

    /** How much memory to ask of the peer. */
    long wantedMiB(HostId peer, long nowNs) {
        return refuge(nowNs).orElse(peer).equals(peer) ? vm.memoryMiB() : 0;
    }

    void offered(HostId peer, long askedMiB, boolean isUsable, long nowNs) {
        if (refuge(nowNs).orElse(peer).equals(peer)) {
            reservedOn = Optional.of(peer).filter(any -> isUsable && askedMiB >= vm.memoryMiB());
        }
        Offer old = offers.remove(peer);
        if (isUsable) {
            boolean goesOn = old != null && nowNs - old.lastNs() <= OFFER_NS;
            offers.put(peer, new Offer(old != null && goesOn ? old.sinceNs() : nowNs, nowNs));
        }
    }

    void forgetOffers() {
        offers.clear();
    }

    /** The hosts that could run it now, and since when. */
    Map<HostId, Long> offers(long nowNs) {
        Map<HostId, Long> sinceNs = new TreeMap<>();
        offers.forEach((peer, offer) -> {
            if (nowNs - offer.lastNs() <= OFFER_NS) {
                sinceNs.put(peer, offer.sinceNs());
            }
        });
        return sinceNs;
    }

    /** Whether the peer has said yes at or after this time. */
    boolean hasOfferedAfter(HostId peer, long fromNs) {
        Offer offer = offers.get(peer);
        return offer != null && offer.lastNs() >= fromNs;
    }
}
