package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.fencing.core.base.Timing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the VMs' images in turn and keeps the results, from which the disk watch decides whether a disk is lost, or
 * works for another host's VM. Each image has one check at a time, so hangs do not pile up.
 */
final class Reads {
    static final long SECOND = 1_000 * Timing.MILLI;
    static final long HANG_NS = 10 * SECOND;

    private static final long URGENT_NS = 2 * SECOND;
    private static final long ROUTINE_NS = 5 * SECOND;
    /** With many images the routine slows down, so that its cost stays the same. */
    private static final long ROUTINE_PER_IMAGE_NS = 30 * Timing.MILLI;
    /** A check through librbd costs about as much as 300 others, and a process of its own while it hangs. */
    private static final long RBD_ROUTINE_NS = 15 * SECOND;

    private static final int RBD_PER_TICK = 4;
    private static final int RBD_AT_ONCE = 8;

    private static final Image UNREAD = new Image();

    /** What is known of one image. */
    static final class Image {
        ReadResult result = ReadResult.UNKNOWN;
        List<String> ids = List.of();
        /** Of the last check that worked. */
        List<String> workedIds = List.of();

        /** The longest time that a check took to fail since the last one that did not. */
        private long failingNs;

        /** Of the last check that ended. */
        long begunNs = Timing.NEVER;

        long endedNs = Timing.NEVER;
        /** When the last check began that worked. */
        long workedNs = Timing.NEVER;
        /** When the last check ended that worked, or when this agent was last paused. */
        long maybeWorkedNs = Timing.NEVER;

        /** Since when checks have only found it lost, or have hung. */
        long lostSinceNs = Timing.NEVER;
        /** When the check under way began. */
        private long flightNs = Timing.NEVER;

        boolean isLost() {
            return result.isLost();
        }

        boolean hangs(long nowNs) {
            return result == ReadResult.HUNG || (isInFlight() && nowNs - flightNs >= HANG_NS);
        }

        boolean isBad(long nowNs) {
            return isLost() || hangs(nowNs);
        }

        /** A check that only takes as long to fail as the last ones will end. */
        boolean neverEnds(long nowNs) {
            return hangs(nowNs) && (!isInFlight() || nowNs - flightNs >= 2 * failingNs);
        }

        private boolean isInFlight() {
            return flightNs != Timing.NEVER;
        }
    }

    private final boolean isForeign;
    private final Map<DiskSource, Image> images = new LinkedHashMap<>();
    private final Map<Long, Map.Entry<DiskSource, Image>> inFlight = new HashMap<>();
    private Set<DiskSource> watched = Set.of();
    private long lastId;
    private long routineNs = Timing.NEVER;
    private long rbdRoutineNs = Timing.NEVER;

    /** @param isForeign whether the images are those of other hosts' VMs; their checks have negative ids */
    Reads(boolean isForeign) {
        this.isForeign = isForeign;
    }

    Image of(DiskSource source) {
        return images.getOrDefault(source, UNREAD);
    }

    List<Image> of(RunningVm.Disk disk) {
        return disk.chain().stream().map(source -> of(source)).toList();
    }

    void watch(Set<DiskSource> sources) {
        watched = sources;
        images.entrySet()
                .removeIf(entry ->
                        !sources.contains(entry.getKey()) && !entry.getValue().isInFlight());
        sources.stream()
                .filter(source -> source.kind() != DiskSource.Kind.OTHER)
                .forEach(source -> images.computeIfAbsent(source, key -> new Image()));
    }

    /** Whether some image is lost or hangs. */
    boolean isAnyBad(long nowNs) {
        return images.values().stream().anyMatch(image -> image.isBad(nowNs));
    }

    /** The ids of the images that have just worked. */
    Stream<String> workingIds(long nowNs) {
        return images.values().stream()
                .filter(image -> image.result == ReadResult.READ && nowNs - image.begunNs < 2 * ROUTINE_NS)
                .flatMap(image -> image.ids.stream());
    }

    /** How old the last result of an urgent image may be while all is well. */
    long freshNs(DiskSource source) {
        return ROUTINE_NS + (source.kind() == DiskSource.Kind.RBD ? 2 * SECOND * images.size() / RBD_PER_TICK : 0);
    }

    /** Nobody has watched for a while, and an image may have worked meanwhile. */
    void forgetLosses(long nowNs) {
        for (Image image : images.values()) {
            image.lostSinceNs = Timing.NEVER;
            image.maybeWorkedNs = nowNs;
        }
    }

    void ended(DiskInput.ReadEnded read, long nowNs) {
        Map.Entry<DiskSource, Image> entry = inFlight.remove(read.id());
        if (entry == null) {
            return;
        }
        Image image = entry.getValue();
        image.result = read.result();
        image.ids = read.ids();
        image.begunNs = image.flightNs;
        image.endedNs = nowNs;
        image.flightNs = Timing.NEVER;
        if (image.result == ReadResult.READ) {
            image.workedNs = image.begunNs;
            image.maybeWorkedNs = nowNs;
            image.workedIds = image.ids;
        }
        image.failingNs = image.isLost() ? Math.max(image.failingNs, nowNs - image.begunNs) : 0;
        if (image.isLost() && image.lostSinceNs == Timing.NEVER) {
            image.lostSinceNs = nowNs;
        } else if (!image.isLost() && image.result != ReadResult.HUNG) {
            image.lostSinceNs = Timing.NEVER;
        }
        if (!watched.contains(entry.getKey())) {
            images.remove(entry.getKey());
        }
    }

    /** Begins the checks that are due. */
    void begin(Set<DiskSource> urgent, long nowNs, List<DiskCommand.Request> requests) {
        boolean isRoutineDue = nowNs - routineNs >= ROUTINE_NS;
        boolean isRbdDue = nowNs - rbdRoutineNs >= RBD_ROUTINE_NS;
        if (!isRoutineDue && urgent.isEmpty()) {
            return;
        }
        routineNs = isRoutineDue ? nowNs : routineNs;
        long intervalNs = Math.max(ROUTINE_NS, ROUTINE_PER_IMAGE_NS * images.size());
        List<DiskSource> urgentRbd = new ArrayList<>();
        List<DiskSource> otherRbd = new ArrayList<>();
        images.forEach((source, image) -> {
            if (image.isInFlight() || waitsForOthers(image, nowNs)) {
                return;
            }
            boolean isUrgent = nowNs - image.endedNs >= URGENT_NS && urgent.contains(source);
            // One call tells the state of all DRBD devices.
            boolean isDue = source.kind() == DiskSource.Kind.DRBD || nowNs - image.begunNs >= intervalNs;
            if (source.kind() == DiskSource.Kind.RBD) {
                (isUrgent ? urgentRbd : otherRbd).add(source);
            } else if (isUrgent || (isRoutineDue && isDue)) {
                requests.add(request(source, image, nowNs));
            }
        });
        beginRbd(urgentRbd, RBD_PER_TICK, nowNs, requests);
        if (isRbdDue && !otherRbd.isEmpty()) {
            rbdRoutineNs = nowNs;
            beginRbd(otherRbd, 1, nowNs, requests);
        }
    }

    /**
     * A check that takes minutes to fail looks like a hang until it ends, and no VM is stopped while one of its images
     * hangs. Such checks therefore run in rounds, with a moment between them in which none is under way. A check that
     * really hangs delays only one round.
     */
    private boolean waitsForOthers(Image image, long nowNs) {
        return !isForeign
                && image.failingNs >= HANG_NS
                && inFlight.values().stream()
                        .map(entry -> entry.getValue().flightNs)
                        .anyMatch(flightNs -> flightNs < image.endedNs && nowNs - flightNs < 2 * image.failingNs);
    }

    private void beginRbd(List<DiskSource> due, int most, long nowNs, List<DiskCommand.Request> requests) {
        if (due.isEmpty()) {
            return;
        }
        long running = inFlight.values().stream()
                .filter(entry -> entry.getKey().kind() == DiskSource.Kind.RBD)
                .count();
        due.stream()
                .sorted(Comparator.comparingLong(source -> of(source).begunNs))
                .limit(Math.max(0, Math.min(most, RBD_AT_ONCE - running)))
                .forEach(source -> requests.add(request(source, of(source), nowNs)));
    }

    private DiskCommand.Request request(DiskSource source, Image image, long nowNs) {
        lastId += isForeign ? -1 : 1;
        image.flightNs = nowNs;
        inFlight.put(lastId, Map.entry(source, image));
        return new DiskCommand.Request(lastId, source, isForeign);
    }
}
