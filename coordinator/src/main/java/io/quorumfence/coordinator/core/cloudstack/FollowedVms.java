package io.quorumfence.coordinator.core.cloudstack;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Api;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Note;
import io.quorumfence.coordinator.core.cloudstack.CloudHost.Mark;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows which VMs to follow, keeps their marks in CloudStack, and paces the readings and calls about them. */
final class FollowedVms {
    /** CloudStack keeps the event of an owner's stop for at least a day. Older knowledge could outlive it. */
    private static final long KNOWN_NS = HOURS.toNanos(24);
    /** How long a declaration waits for a list that fails, or for a VM that is starting or stopping. */
    private static final long UNSURE_NS = SECONDS.toNanos(20);

    private static final int READINGS_MAX = 8;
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
    boolean hostLost(HostId host, CellSight sight, long nowNs) {
        long incarnation = sight.incarnation(host);
        if (Objects.equals(lost.put(host, incarnation), incarnation)) {
            return false;
        }
        for (VmId id : sight.lastVms(host)) {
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

    void hostsRead(HostMapping mapping, CellSight sight, long nowNs) {
        sight.hosts().forEach(host -> mapping.of(host).ifPresent(cloud -> takeMarks(host, cloud, nowNs)));
        Set<HostId> gone = new HashSet<>();
        for (HostId host : sight.hosts()) {
            if (sight.isGone(host)
                    && mapping.of(host).filter(CloudHost::isInMaintenance).isEmpty()) {
                gone.add(host);
                mapping.of(host).ifPresent(cloud -> takeVms(host, sight.incarnation(host), cloud, nowNs));
            }
        }
        for (FollowedVm vm : vms.values()) {
            if (vm.isOpen() && vm.incarnation > 0) {
                vm.hostRead(mapping.of(vm.host).orElse(null), gone.contains(vm.host), nowNs);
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

    /** The marks to write and to remove now. */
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
                || marking.stream().anyMatch(call -> call.host().equals(host) && markAttempts.count(call) == 0)
                || of(host).anyMatch(vm -> vm.holdsDeclaration(nowNs));
    }

    void declared(HostId host) {
        of(host).forEach(FollowedVm::leaveToDeclaration);
    }

    /** Whether the lists of a lost host's VMs should be read often. */
    boolean isAnyCounted() {
        return vms.values().stream().anyMatch(FollowedVm::isCounted);
    }

    /** @param stoppable the hosts whose VMs may be stopped by force */
    List<CloudCommand> dueReadings(Set<HostId> stoppable, long nowNs) {
        vms.values().removeIf(vm -> nowNs - vm.knownNs() > KNOWN_NS);
        boolean isRouterAwaited = awaitedRouters().findAny().isPresent();
        List<VmId> due = vms.values().stream()
                .filter(vm -> !askedNs.containsKey(vm.id) && !calling.contains(vm.id))
                .filter(vm -> vm.isDue(stoppable.contains(vm.host), isRouterAwaited, nowNs))
                .sorted(Comparator.comparing(FollowedVm::kind).thenComparingLong(FollowedVm::dueNs))
                .limit(Math.max(0, Math.min(READINGS_MAX, UNDER_WAY_MAX - calling.size()) - askedNs.size()))
                .map(vm -> vm.id)
                .toList();
        due.forEach(id -> askedNs.put(id, nowNs));
        return due.stream().<CloudCommand>map(CloudCommand.ReadVm::new).toList();
    }

    private Stream<FollowedVm> awaitedRouters() {
        return vms.values().stream().filter(vm -> vm.isAwaited() && vm.kind() != VmKind.USER);
    }

    Optional<Call> read(VmId id, @Nullable CloudVm cloud, Set<HostId> stoppable, boolean isListed, long nowNs) {
        long sinceNs = Objects.requireNonNullElse(askedNs.remove(id), nowNs);
        boolean isRouterAwaited = awaitedRouters().anyMatch(other -> !other.id.equals(id));
        return find(id).flatMap(vm -> vm.read(
                cloud,
                new FollowedVm.Situation(stoppable.contains(vm.host), isListed, isRouterAwaited),
                sinceNs,
                nowNs));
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
        find(id).ifPresent(vm -> vm.settle(CloudOutlook.Phase.STOPPED, nowNs));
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
            find(id).ifPresent(vm -> vm.callEnded(call, error, nowNs));
        }
    }

    Optional<FollowedVm> find(VmId id) {
        return Optional.ofNullable(vms.get(id));
    }

    List<FollowedVm> shown() {
        return vms.values().stream().filter(FollowedVm::isShown).toList();
    }

    private Stream<FollowedVm> of(HostId host) {
        return vms.values().stream().filter(vm -> vm.host.equals(host));
    }
}
