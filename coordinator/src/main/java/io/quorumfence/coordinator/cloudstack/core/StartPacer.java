package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.NumberedStart;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.ReadSnapshot;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Admits starts so that they cannot lose a {@link StartRace}, whichever coordinators order them.
 *
 * <p>If a VM is safe beside all VMs that are down, its start needs no coordination. Any other start is numbered. A
 * coordinator sends number n only if it knows all starts below n, from its snapshot or because it sent them itself. If
 * CloudStack has that number already, the coordinator takes a new snapshot. This needs no lease and no clock, so a
 * successor continues at once.
 *
 * <p>If snapshots keep failing, the VMs start one at a time: number n follows only when the job below it has ended.
 */
final class StartPacer {
    /** Owners start VMs too, so an old snapshot misses their allocations. */
    private static final long VALID_NS = SECONDS.toNanos(10);

    private static final long RENEW_NS = SECONDS.toNanos(5);
    private static final long SLOW_READING_NS = SECONDS.toNanos(30);
    private static final long SOON_NS = SECONDS.toNanos(1);
    /** A start that fails on its host chooses another one. That mostly happens within this time. */
    private static final long RETRY_NS = SECONDS.toNanos(10);
    /** A start that CloudStack has not placed for this long no longer holds others back. */
    private static final long STUCK_NS = MINUTES.toNanos(5);

    /** Snapshots may fail for this long before the VMs start without one. */
    private static final long UNREAD_NS = SECONDS.toNanos(30);

    private static final long UNANSWERED = Long.MAX_VALUE;

    /** When snapshots first showed a start with this job on this host. */
    private record Stage(String job, String host, long sinceNs) {}

    /** When CloudStack answered each of our starts that the snapshot may not show yet. */
    private final Map<VmId, Long> answeredNs = new HashMap<>();

    private Map<VmId, Stage> stages = Map.of();
    private StartSeries series = new StartSeries("");
    private long next;
    private boolean isOvertaken;
    private @Nullable NumberedStart sending;
    private @Nullable CloudSnapshot snapshot;
    private StartRace race = new StartRace(new CloudCapacity(List.of(), Map.of()), List.of());
    private Set<VmId> covered = Set.of();
    private @Nullable ReadSnapshot reading;
    private boolean isReadingOutdated;
    private long askedNs;
    private long snapshotAskedNs;
    private long snapshotNs;
    private long readNs = Long.MIN_VALUE / 2;
    private String failure = "";
    private long failingSinceNs;
    private boolean isOneByOne;

    /**
     * Who may start now.
     *
     * @param admitted in the order of their starts
     * @param held a sentence for each other VM; empty while the first snapshot is being read
     */
    record Admission(List<FollowedVm> admitted, Map<VmId, String> held) {}

    void use(StartSeries current) {
        if (!current.equals(series)) {
            series = current;
            next = 0;
            isOvertaken = false;
            outdate();
        }
    }

    private void outdate() {
        snapshot = null;
        isReadingOutdated = true;
    }

    /** @param isUrgent a VM waits for something that only a new snapshot shows */
    Optional<CloudCommand> dueReading(List<FollowedVm> down, Set<String> clusters, boolean isUrgent, long nowNs) {
        boolean isUseless = usable(down, nowNs) == null && failure.isEmpty();
        if (reading != null || (!isUseless && nowNs - readNs < (isUrgent ? SOON_NS : RENEW_NS))) {
            return Optional.empty();
        }
        Map<VmId, VmKind> kinds = new TreeMap<>();
        down.forEach(vm -> kinds.put(vm.id, vm.kind()));
        reading = new ReadSnapshot(kinds, clusters, isOvertaken ? series : null, next);
        isReadingOutdated = false;
        askedNs = nowNs;
        return Optional.of(reading);
    }

    long askedNs() {
        return askedNs;
    }

    void unread(String why, long nowNs) {
        reading = null;
        failingSinceNs = failure.isEmpty() ? askedNs : failingSinceNs;
        failure = why;
        readNs = nowNs;
    }

    void read(CloudSnapshot read, long nowNs) {
        ReadSnapshot asked = reading;
        unread("", nowNs);
        if (asked == null || isReadingOutdated) {
            return;
        }
        snapshot = read;
        covered = asked.vms().keySet();
        snapshotAskedNs = askedNs;
        snapshotNs = nowNs;
        next = Math.max(next, read.nextStart());
        isOvertaken = false;
        answeredNs.values().removeIf(atNs -> atNs < askedNs);
        Map<VmId, Stage> before = stages;
        stages = new HashMap<>();
        read.vms().forEach((id, vm) -> {
            if (vm.isStarting() || (vm.isStopped() && vm.hasJob())) {
                Stage old = before.get(id);
                boolean isSame = old != null
                        && old.job().equals(vm.details().job())
                        && old.host().equals(vm.host());
                stages.put(id, isSame ? old : new Stage(vm.details().job(), vm.host(), nowNs));
            }
        });
        race = new StartRace(
                read.capacity(),
                read.vms().entrySet().stream()
                        .filter(vm -> stages.containsKey(vm.getKey()) || answeredNs.containsKey(vm.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
    }

    private @Nullable CloudSnapshot usable(List<FollowedVm> down, long nowNs) {
        // A server that is busy with our starts can need longer for the next snapshot than this one is valid.
        boolean isRenewing = reading != null && askedNs - snapshotNs < VALID_NS && nowNs - askedNs < SLOW_READING_NS;
        boolean isValid = isRenewing || nowNs - snapshotNs < VALID_NS;
        return isValid && down.stream().allMatch(vm -> covered.contains(vm.id)) ? snapshot : null;
    }

    /**
     * A VM that lacks room holds back those behind it, or smaller ones could pass it for ever.
     *
     * @param waiting those of {@code down} that want to start, the most urgent first
     */
    Admission admit(List<FollowedVm> waiting, List<FollowedVm> down, long nowNs) {
        CloudSnapshot known = usable(down, nowNs);
        isOneByOne = known == null && !failure.isEmpty() && nowNs - failingSinceNs >= UNREAD_NS;
        if (known == null) {
            return withoutSnapshot(waiting, down, nowNs);
        }
        Map<VmId, String> held = new LinkedHashMap<>();
        Map<VmId, CloudVm> unplaced = new TreeMap<>(known.vms());
        unplaced.entrySet().removeIf(vm -> !isUnplaced(vm.getKey(), vm.getValue()));
        List<FollowedVm> admitted = new ArrayList<>();
        Optional<String> full = Optional.empty();
        for (FollowedVm vm : waiting) {
            List<CloudVm> others = unplaced.entrySet().stream()
                    .filter(other -> !other.getKey().equals(vm.id))
                    .map(Map.Entry::getValue)
                    .toList();
            Optional<CloudVm> mate = StartRace.groupMate(vm.known(), others);
            full = full.or(() -> race.overfill(vm.known(), others));
            if (mate.isPresent()) {
                held.put(vm.id, "It starts after " + mate.get().name() + ", which is in its affinity group.");
            } else if (full.isPresent()) {
                held.put(vm.id, "It waits for other starts, because " + full.get() + ".");
            } else {
                admitted.add(vm);
                unplaced.put(vm.id, vm.known());
            }
        }
        return new Admission(admitted, held);
    }

    private Admission withoutSnapshot(List<FollowedVm> waiting, List<FollowedVm> down, long nowNs) {
        int room = isOneByOne && down.stream().noneMatch(vm -> vm.hasRecentStart(nowNs)) ? 1 : 0;
        String why = failure.isEmpty()
                ? ""
                : "The VMs start one at a time, because CloudStack's free capacity cannot be read: " + failure;
        Map<VmId, String> held = new LinkedHashMap<>();
        waiting.stream().skip(room).forEach(vm -> held.put(vm.id, why));
        return new Admission(waiting.subList(0, room), held);
    }

    /** Whether a start of the VM may still choose a host, or have an allocation that the snapshot misses. */
    private boolean isUnplaced(VmId id, CloudVm listed) {
        Stage stage = stages.get(id);
        if (answeredNs.containsKey(id)) {
            return true;
        }
        if (stage == null || snapshotAskedNs - stage.sinceNs() > STUCK_NS) {
            return false;
        }
        if (listed.isStopped()) {
            return StartSeries.isNumbered(stage.job());
        }
        // CloudStack shows the host just before it allocates, so only a later snapshot surely includes the allocation.
        // A router stays Starting until it has booted, and other networks must not wait for that.
        return listed.host().isEmpty()
                || snapshotAskedNs - stage.sinceNs() < (listed.kind() == VmKind.USER ? RETRY_NS : 0);
    }

    /** The command for an admitted start. Empty while it must wait for the answer to the previous number. */
    Optional<CloudCommand> order(FollowedVm vm, Call start) {
        boolean needsNumber = isOneByOne || !isSafeBesideAll(vm, Objects.requireNonNull(snapshot));
        if (needsNumber && sending != null) {
            return Optional.empty();
        }
        answeredNs.put(vm.id, UNANSWERED);
        if (!needsNumber) {
            return Optional.of(start);
        }
        sending = new NumberedStart(start, series.job(next), isOneByOne);
        return Optional.of(sending);
    }

    private boolean isSafeBesideAll(FollowedVm vm, CloudSnapshot known) {
        List<CloudVm> others = known.vms().entrySet().stream()
                .filter(other -> !other.getKey().equals(vm.id))
                .map(Map.Entry::getValue)
                .filter(CloudVm::isHa)
                .toList();
        return StartRace.groupMate(vm.known(), others).isEmpty()
                && race.overfill(vm.known(), others).isEmpty();
    }

    /** CloudStack has queued our start, or says that another start has its number. */
    void answered(VmId vm, boolean isTaken, long nowNs) {
        NumberedStart sent = sending;
        if (sent != null && vm.equals(sent.call().vm()) && sent.job().equals(series.job(next))) {
            next++;
            if (isTaken) {
                isOvertaken = true;
                outdate();
            }
        }
        ended(vm, nowNs);
    }

    /** Without an answer the number is used again, so at most one of the two requests takes effect. */
    void ended(VmId vm, long nowNs) {
        answeredNs.replace(vm, UNANSWERED, nowNs);
        if (sending != null && vm.equals(sending.call().vm())) {
            sending = null;
        }
    }

    /** What the last snapshot says about a start that failed. */
    String shortage(CloudVm vm) {
        CloudSize size = vm.details().size();
        return snapshot == null || size == null
                ? ""
                : snapshot.capacity().shortage(size).orElse("");
    }
}
