package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Note;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows which VMs to follow, keeps their marks in CloudStack, and paces the readings and calls about them. */
final class FollowedVms {
    /** CloudStack keeps the event of an owner's stop for at least a day. Older knowledge could outlive it. */
    private static final long KNOWN_NS = HOURS.toNanos(24);
    /** How long a declaration waits for a list that fails, or for a VM that is starting or stopping. */
    private static final long UNSURE_NS = SECONDS.toNanos(20);

    /** For users' VMs. Routers and system VMs have as many of their own, so that they never wait behind those. */
    private static final int READINGS_MAX = 16;
    /** For users' VMs while a router's start is still to be ordered. That keeps the server's queues short. */
    private static final int READINGS_BEHIND_ROUTERS = 4;

    private static final int READ_AHEAD = 10;
    /** By default a management server runs 125 API jobs at once. */
    private static final int UNDER_WAY_MAX = 100;

    private static final int MARK_TRIES = 3;

    private final Map<VmId, FollowedVm> vms = new TreeMap<>();
    /** The newest incarnation of each host whose heartbeat was taken. */
    private final Map<HostId, Long> lost = new HashMap<>();

    private final Map<HostId, Set<Mark>> knownMarks = new HashMap<>();
    private final Map<HostId, Long> unsureSinceNs = new HashMap<>();
    private final Map<VmId, Long> askedNs = new HashMap<>();
    private final Set<VmId> calling = new HashSet<>();
    private final Set<Call> marking = new HashSet<>();
    private final StartPacer pacer = new StartPacer();
    private final Attempts markAttempts = new Attempts(MINUTES.toNanos(5));

    /** The calls about marks whose effect the current reading of the hosts may miss. */
    private Set<Call> unseen = Set.of();

    private long hostsAskedNs;

    void refused(HostId host, VmId id, long atNs) {
        FollowedVm vm = vms.get(id);
        if (vm == null || vm.isSettledBefore(atNs)) {
            open(id, host, 0, atNs).refused(atNs);
        } else if (vm.isOpen()) {
            vm.refused(atNs);
        }
    }

    /** CloudStack may have taken VMs off the host before the proof. Returns whether the loss is news. */
    boolean hostLost(HostId host, ObservedCell view, long nowNs) {
        long incarnation = view.incarnation(host);
        if (Objects.equals(lost.put(host, incarnation), incarnation)) {
            return false;
        }
        for (VmId id : view.lastVms(host)) {
            FollowedVm vm = vms.get(id);
            if (vm == null || vm.incarnation == 0 || !vm.isAwaited()) {
                open(id, host, incarnation, nowNs);
            }
        }
        return true;
    }

    private FollowedVm open(VmId id, HostId host, long incarnation, long nowNs) {
        FollowedVm vm = new FollowedVm(id, host, incarnation, nowNs);
        FollowedVm before = vms.put(id, vm);
        if (before != null && before.isRefused()) {
            vm.refused(nowNs);
        }
        return vm;
    }

    void hostsAsked(long nowNs) {
        hostsAskedNs = nowNs;
        unseen = Set.copyOf(marking);
    }

    void hostsRead(HostMapping mapping, ObservedCell view, long nowNs) {
        view.hosts().forEach(host -> mapping.of(host).ifPresent(cloud -> takeMarks(host, cloud, nowNs)));
        Set<HostId> gone = new HashSet<>();
        for (HostId host : view.hosts()) {
            if (view.isGone(host)
                    && mapping.of(host).filter(CloudHost::isInMaintenance).isEmpty()) {
                gone.add(host);
                mapping.of(host).ifPresent(cloud -> takeVms(host, view.incarnation(host), cloud, nowNs));
            }
        }
        for (FollowedVm vm : vms.values()) {
            if (vm.isOpen() && vm.incarnation > 0) {
                vm.hostRead(mapping.of(vm.host).orElse(null), gone.contains(vm.host), hostsAskedNs, nowNs);
            }
        }
        gone.removeIf(host -> mapping.of(host)
                .filter(cloud -> !cloud.isUp()
                        && (!cloud.guests().unread().isEmpty() || of(host).anyMatch(FollowedVm::isChangingOnHost)))
                .isEmpty());
        unsureSinceNs.keySet().retainAll(gone);
        gone.forEach(host -> unsureSinceNs.putIfAbsent(host, nowNs));
    }

    private void takeMarks(HostId host, CloudHost cloud, long nowNs) {
        Set<Mark> known = knownMarks.getOrDefault(host, Set.of());
        cloud.guests().marks().forEach((mark, id) -> {
            FollowedVm vm = vms.get(id);
            if (vm != null && vm.isOpen() && vm.isLostWith(host, mark.incarnation())) {
                vm.marked(mark, nowNs);
            } else if (!known.contains(mark) && (vm == null || !vm.isOpen() || vm.isOlderThan(mark))) {
                open(id, host, mark.incarnation(), nowNs).marked(mark, nowNs);
            }
        });
        knownMarks.put(host, cloud.guests().marks().keySet());
    }

    private void takeVms(HostId host, long incarnation, CloudHost cloud, long nowNs) {
        cloud.guests().vms().forEach((id, listed) -> {
            FollowedVm vm = vms.get(id);
            if (listed.isActive()
                    && (vm == null || vm.isSettledBefore(hostsAskedNs) || !vm.isLostWith(host, incarnation))) {
                open(id, host, incarnation, nowNs);
            }
        });
    }

    /** The marks to write and to remove now, those of routers first. */
    List<Call> dueMarks(HostId host, CloudHost cloud, long nowNs) {
        List<Call> calls = new ArrayList<>();
        for (FollowedVm vm : of(host).filter(FollowedVm::lacksMark)
                .sorted(Comparator.comparing(FollowedVm::kind))
                .toList()) {
            Call mark = new Call(Api.MARK, host, vm.id, cloud.id(), vm.incarnation, "the VM is to be restarted");
            if (markAttempts.count(mark) < MARK_TRIES) {
                calls.add(mark);
            } else {
                vm.leaveToDeclaration();
            }
        }
        cloud.guests().marks().forEach((mark, id) -> {
            if (find(id).filter(FollowedVm::isOpen).isEmpty()) {
                calls.add(new Call(Api.UNMARK, host, id, mark.id(), mark.incarnation(), "the VM needs no start"));
            }
        });
        calls.removeIf(call -> marking.contains(call) || unseen.contains(call) || !markAttempts.isDue(call, nowNs));
        marking.addAll(calls);
        return calls;
    }

    /** The declaration also waits for the first attempt at each mark, because it takes the VMs off the host's list. */
    boolean holdsDeclaration(HostId host, long nowNs) {
        return nowNs - unsureSinceNs.getOrDefault(host, nowNs - UNSURE_NS) < UNSURE_NS
                || marking.stream()
                        .filter(call -> call.api() == Api.MARK)
                        .anyMatch(call -> call.host().equals(host) && markAttempts.count(call) == 0)
                || of(host).anyMatch(vm -> vm.holdsDeclaration(nowNs));
    }

    void declared(HostId host) {
        of(host).forEach(FollowedVm::leaveToDeclaration);
    }

    /** Whether the lists of a lost host's VMs should be read often. */
    boolean isAnyCounted() {
        return vms.values().stream().anyMatch(FollowedVm::isCounted);
    }

    /**
     * @param stoppable the hosts whose VMs may be stopped by force
     * @param clusters those of the cell's hosts
     */
    List<CloudCommand> dueReadings(Set<HostId> stoppable, Set<String> clusters, StartSeries series, long nowNs) {
        vms.values().removeIf(vm -> nowNs - vm.knownNs() > KNOWN_NS);
        pacer.use(series);
        StartPacer.Admission turn = admit(nowNs);
        List<FollowedVm> due = Stream.concat(
                        toReadBeforeStart(turn.admitted(), nowNs),
                        vms.values().stream()
                                .filter(vm -> !vm.seemsStopped() && vm.isDue(stoppable.contains(vm.host), nowNs))
                                .sorted(Comparator.comparingLong(FollowedVm::dueNs)))
                .filter(vm -> !askedNs.containsKey(vm.id) && !calling.contains(vm.id))
                .toList();
        List<CloudCommand> readings = new ArrayList<>(ask(due, false, nowNs));
        List<FollowedVm> routers = awaitedRouters();
        boolean isUrgent = !turn.held().isEmpty()
                || vms.values().stream()
                        .anyMatch(vm ->
                                vm.isStopDone() && router(vm, routers, nowNs).isEmpty());
        if (isUrgent || !turn.admitted().isEmpty()) {
            pacer.dueReading(down(), clusters, isUrgent, nowNs).ifPresent(readings::add);
        }
        readings.addAll(ask(due, true, nowNs));
        return readings;
    }

    /** Numbered starts go one after another. A VM that is read long before its turn would have to be read again. */
    private Stream<FollowedVm> toReadBeforeStart(List<FollowedVm> admitted, long nowNs) {
        Predicate<FollowedVm> isRead =
                vm -> askedNs.containsKey(vm.id) || vm.freshStart(nowNs).isPresent();
        long ahead = admitted.stream().filter(isRead).count();
        return admitted.stream().filter(isRead.negate()).limit(ahead > READ_AHEAD / 2 ? 0 : READ_AHEAD - ahead);
    }

    /** Users' VMs are read in batches, which take one request each. */
    private List<CloudCommand> ask(List<FollowedVm> due, boolean ofUsers, long nowNs) {
        long open =
                askedNs.keySet().stream().filter(id -> isUsers(id) == ofUsers).count();
        boolean isBehind = ofUsers && awaitedRouters().stream().anyMatch(router -> router.isUrgent(nowNs));
        int most = isBehind ? READINGS_BEHIND_ROUTERS : READINGS_MAX;
        long room = (ofUsers ? Math.min(most, UNDER_WAY_MAX - calling.size()) : most) - open;
        List<VmId> asked = due.stream()
                .map(vm -> vm.id)
                .filter(id -> isUsers(id) == ofUsers)
                .limit(ofUsers && open > most / 2 ? 0 : Math.max(0, room))
                .toList();
        asked.forEach(id -> askedNs.put(id, nowNs));
        return asked.stream().<CloudCommand>map(CloudCommand.ReadVm::new).toList();
    }

    private boolean isUsers(VmId id) {
        return find(id).filter(vm -> vm.kind() == VmKind.USER).isPresent();
    }

    /** Those that a coordinator or CloudStack may be starting, now or soon. */
    private List<FollowedVm> down() {
        return vms.values().stream()
                .filter(vm -> vm.isAwaited() && vm.isKnown())
                .toList();
    }

    private List<FollowedVm> awaitedRouters() {
        return down().stream().filter(vm -> vm.kind() == VmKind.ROUTER).toList();
    }

    private static Optional<FollowedVm> router(FollowedVm vm, List<FollowedVm> awaited, long nowNs) {
        return awaited.stream().filter(router -> vm.waitsFor(router, nowNs)).findFirst();
    }

    /** Decides which of the stopped VMs may start, and tells the others why not. */
    private StartPacer.Admission admit(long nowNs) {
        List<FollowedVm> routers = awaitedRouters();
        List<FollowedVm> waiting = new ArrayList<>();
        boolean isAnyUnread = vms.values().stream().anyMatch(FollowedVm::isUnread);
        for (FollowedVm vm : vms.values()) {
            if (vm.seemsStopped()) {
                Optional<FollowedVm> router = router(vm, routers, nowNs);
                vm.hold(router.map(
                                one -> "It waits for its router " + one.known().name() + ".")
                        .orElse(""));
                if (router.isEmpty() && !isAnyUnread && vm.isDue(false, nowNs)) {
                    waiting.add(vm);
                }
            }
        }
        if (waiting.isEmpty()) {
            return new StartPacer.Admission(List.of(), Map.of());
        }
        // VMs that keep failing take turns behind all others.
        waiting.sort(Comparator.<FollowedVm>comparingLong(vm -> vm.hasFailedToStart() ? vm.dueNs() : Long.MIN_VALUE)
                .thenComparing(FollowedVm::known, CloudVm.START_ORDER));
        StartPacer.Admission turn = pacer.admit(waiting, down(), nowNs);
        waiting.forEach(vm -> vm.hold(turn.held().getOrDefault(vm.id, "")));
        return turn;
    }

    /** The starts whose turn it is, and whose VMs have just been read. */
    List<CloudCommand> dueStarts(StartSeries series, Predicate<VmId> isListed, long nowNs) {
        if (vms.values().stream().allMatch(vm -> vm.freshStart(nowNs).isEmpty())) {
            return List.of();
        }
        pacer.use(series);
        List<CloudCommand> starts = new ArrayList<>();
        for (FollowedVm vm : admit(nowNs).admitted()) {
            vm.freshStart(nowNs)
                    .filter(start -> !isListed.test(vm.id) && !calling.contains(vm.id))
                    .flatMap(start -> pacer.order(vm, start))
                    .ifPresent(command -> {
                        vm.startOrdered();
                        called(vm.id);
                        starts.add(command);
                    });
        }
        return starts;
    }

    void snapshotRead(CloudSnapshot snapshot, long nowNs) {
        down().forEach(vm -> vm.snapshotRead(snapshot, pacer.askedNs(), nowNs));
        pacer.read(snapshot, nowNs);
    }

    void snapshotUnread(String why, long nowNs) {
        pacer.unread(why, nowNs);
    }

    void startAnswered(VmId id, boolean isTaken, long nowNs) {
        pacer.answered(id, isTaken, nowNs);
        if (isTaken) {
            calling.remove(id);
            find(id).ifPresent(vm -> vm.startOvertaken(nowNs));
        }
    }

    Optional<Call> read(VmId id, @Nullable CloudVm cloud, Set<HostId> stoppable, boolean isListed, long nowNs) {
        long sinceNs = Objects.requireNonNullElse(askedNs.remove(id), nowNs);
        return find(id).flatMap(vm ->
                vm.read(cloud, new FollowedVm.Situation(stoppable.contains(vm.host), isListed), sinceNs, nowNs));
    }

    /** A note for the first of several failures in a row. */
    List<CloudCommand> unread(VmId id, String why, long nowNs) {
        askedNs.remove(id);
        FollowedVm vm = vms.get(id);
        return vm != null && vm.unread(why, nowNs)
                ? List.of(new Note(vm.host, id, "no call: the VM cannot be read: " + why))
                : List.of();
    }

    /** The call is recorded once. A mark opens the VM again when the dry run ends. */
    void dryRun(VmId id, long nowNs) {
        find(id).ifPresent(vm -> vm.settle(CloudStatus.Phase.STOPPED, nowNs));
        knownMarks.clear();
    }

    void called(VmId id) {
        calling.add(id);
    }

    void callEnded(VmId id, Call call, String error, long nowNs) {
        if (marking.remove(call)) {
            markAttempts.ended(call, nowNs);
        } else {
            calling.remove(id);
            pacer.ended(id, nowNs);
            find(id).ifPresent(vm -> vm.callEnded(call, error, vm.isKnown() ? pacer.shortage(vm.known()) : "", nowNs));
        }
    }

    /** Whether more comments or stops of users' VMs are about to end, so that a reading of the hosts can wait. */
    boolean isAmongMany(VmId id, Call call) {
        return isUsers(id) && (call.isVmMark() ? marking.size() : calling.size()) > READINGS_MAX / 2;
    }

    Optional<FollowedVm> find(VmId id) {
        return Optional.ofNullable(vms.get(id));
    }

    /** Of a host's earlier losses, only the VMs that are still down. */
    List<FollowedVm> shown() {
        return vms.values().stream()
                .filter(FollowedVm::isShown)
                .filter(vm -> vm.isAwaited() || vm.incarnation >= lost.getOrDefault(vm.host, 0L))
                .toList();
    }

    private Stream<FollowedVm> of(HostId host) {
        return vms.values().stream().filter(vm -> vm.host.equals(host));
    }
}
