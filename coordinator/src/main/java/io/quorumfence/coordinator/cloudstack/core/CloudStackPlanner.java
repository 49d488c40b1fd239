package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Note;
import io.quorumfence.coordinator.gate.core.FenceAnswer;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.RecoveryCalls.Destination;
import io.quorumfence.model.recovery.RecoveryCalls.Destinations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cell with CloudStack and decides on the next call. Pure, and for one thread. A call is decided only at
 * the moment when an answer of CloudStack arrives, against the agents' newest statuses. What a successor must know is
 * kept in CloudStack, so any number of coordinators may run and die.
 */
public final class CloudStackPlanner {
    private static final long REST_NS = SECONDS.toNanos(10);
    private static final long RETRY_NS = SECONDS.toNanos(2);
    private static final long SOON_NS = SECONDS.toNanos(1);
    private static final long PENDING_NS = SECONDS.toNanos(5);
    private static final String UNREAD = "CloudStack's hosts cannot be read";

    private final CellId cell;
    private final boolean dryRun;
    private final BiPredicate<HostId, String> isNamed;
    private final Attempts attempts = new Attempts(SECONDS.toNanos(60));
    private final FollowedVms vms = new FollowedVms();
    private final Evictions evictions = new Evictions();
    /** Since when CloudStack has had a pending job on each proven host that it counts as connected. */
    private final Map<HostId, Long> pendingSinceNs = new HashMap<>();
    /** The error of each host's last call, if it failed. */
    private final Map<Call, String> failures = new HashMap<>();

    private final Set<HostId> calling = new HashSet<>();

    /** Hosts with a call that had not ended when the last reading began. That reading may miss its effect. */
    private Set<HostId> overlapping = Set.of();

    private Set<HostId> enforcing = Set.of();
    private Set<Note> noted = Set.of();
    /** Null while CloudStack's hosts cannot be read. */
    private @Nullable HostMapping mapping;

    private boolean isReading;
    private long readDueNs = Long.MIN_VALUE;

    /** {@code isNamed} tells whether a name or address is a host's. */
    public CloudStackPlanner(CellId cell, boolean dryRun, BiPredicate<HostId, String> isNamed) {
        this.cell = cell;
        this.dryRun = dryRun;
        this.isNamed = isNamed;
    }

    /** The readings that are due. Call it several times a second. */
    public List<CloudCommand> tick(GateState gate, long nowNs) {
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        List<CloudCommand> commands = new ArrayList<>();
        for (HostId host : view.hosts()) {
            if (view.isGone(host) && !isDryRun(view) && vms.hostLost(host, view, nowNs)) {
                readDueNs = nowNs;
            }
        }
        if (!isReading
                && (nowNs >= readDueNs
                        || (mapping != null && !news(plan(view, nowNs), nowNs).isEmpty()))) {
            isReading = true;
            readDueNs = Long.MAX_VALUE;
            overlapping = Set.copyOf(calling);
            vms.hostsAsked(nowNs);
            commands.add(new CloudCommand.ReadHosts());
        }
        if (mapping != null && isAnyBack(mapping, view) && evictions.begins(nowNs)) {
            commands.add(new CloudCommand.ReadPools(mapping.clusters()));
        }
        if (mapping != null && (isDryRun(view) || obstacle(view).isEmpty())) {
            commands.addAll(vms.dueReadings(stoppable(view), mapping.clusters(), series(view), nowNs));
        }
        return commands;
    }

    /** Whether a host has rejoined that a coordinator has declared degraded. */
    private static boolean isAnyBack(HostMapping known, ObservedCell view) {
        return view.hosts().stream()
                .anyMatch(host -> known.of(host)
                                .filter(cloud ->
                                        cloud.isDegraded() && !cloud.marks().isEmpty())
                                .isPresent()
                        && view.isJoined(host));
    }

    /** The pools are null if the reading failed. */
    public void poolsRead(@Nullable List<CloudPool> pools, long nowNs) {
        evictions.read(pools, nowNs);
    }

    private StartSeries series(ObservedCell view) {
        return StartSeries.of(cell, view.endedIncarnations());
    }

    private List<CloudCommand> dueStarts(ObservedCell view, long nowNs) {
        return isDryRun(view) || obstacle(view).isPresent()
                ? List.of()
                : vms.dueStarts(series(view), view::isListed, nowNs);
    }

    /** Empty until CloudStack has listed the VM. */
    public Optional<VmKind> kind(VmId vm) {
        return vms.find(vm).filter(FollowedVm::isKnown).map(FollowedVm::kind);
    }

    public List<CloudCommand> snapshotRead(CloudSnapshot snapshot, GateState gate, long nowNs) {
        vms.snapshotRead(snapshot, nowNs);
        return dueStarts(new ObservedCell(cell, gate, nowNs), nowNs);
    }

    public void snapshotUnread(String why, long nowNs) {
        vms.snapshotUnread(why, nowNs);
    }

    /**
     * CloudStack has answered the request for a start.
     *
     * @param isTaken another start had its number, which ends the call; otherwise its job is now queued
     */
    public List<CloudCommand> startAnswered(VmId vm, boolean isTaken, GateState gate, long nowNs) {
        vms.startAnswered(vm, isTaken, nowNs);
        return dueStarts(new ObservedCell(cell, gate, nowNs), nowNs);
    }

    /** The job of a forced stop has run and failed. The call still ends as any other. */
    public void stopJobFailed(VmId vm) {
        vms.find(vm).ifPresent(FollowedVm::stopJobFailed);
    }

    /** The agents to ask about their hook after each reading of CloudStack, before the reading is handed over. */
    public List<HostId> answering(GateState gate, long nowNs) {
        return new ObservedCell(cell, gate, nowNs).answering();
    }

    /** Tells the hosts whose VMs a reading must list. */
    public Predicate<CloudHost> gone(GateState gate, long nowNs) {
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        List<HostId> gone = view.hosts().stream().filter(view::hasProof).toList();
        return cloud ->
                gone.stream().anyMatch(host -> isNamed.test(host, cloud.name()) || isNamed.test(host, cloud.address()));
    }

    /** Whether a reading of a stopped VM needs the events of its starts as well as those of its stops. */
    public boolean needsStarts(VmId vm, CloudVm withStops) {
        return vms.find(vm).filter(followed -> followed.needsStarts(withStops)).isPresent();
    }

    public void hooksRead(Set<HostId> nowEnforcing) {
        enforcing = Set.copyOf(nowEnforcing);
    }

    public void hookRefused(HostId host, VmId vm, long atNs) {
        vms.refused(host, vm, atNs);
    }

    /** The hosts are null if the reading failed. */
    public List<CloudCommand> hostsRead(@Nullable List<CloudHost> hosts, GateState gate, long nowNs) {
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        isReading = false;
        mapping = hosts == null ? null : new HostMapping(view.hosts(), isNamed, hosts);
        List<Call> marks = mapping == null || isDryRun(view) ? List.of() : follow(mapping, view, nowNs);
        List<CloudCommand> plan = plan(view, nowNs);
        boolean isHeldUp = !plan.isEmpty() && !isDryRun(view) && obstacle(view).isPresent();
        readDueNs = Math.min(readDueNs, nowNs + (hosts == null || isHeldUp || vms.isAnyCounted() ? RETRY_NS : REST_NS));
        List<CloudCommand> commands = news(plan, nowNs);
        noted = new HashSet<>();
        for (CloudCommand planned : plan) {
            if (planned instanceof Note note) {
                noted.add(note);
            } else if (planned instanceof Call call && commands.contains(call)) {
                calling.add(call.host());
                if (call.api() == Api.DECLARE) {
                    vms.declared(call.host());
                }
            }
        }
        return Stream.concat(commands.stream(), marks.stream()).toList();
    }

    /** Takes note of the lost hosts' VMs, and gives the calls about their marks. */
    private List<Call> follow(HostMapping read, ObservedCell view, long nowNs) {
        vms.hostsRead(read, view, nowNs);
        boolean mayCall = obstacle(view).isEmpty();
        List<Call> marks = new ArrayList<>();
        for (HostId host : view.hosts()) {
            Optional<CloudHost> cloud = read.of(host);
            if (view.hasProof(host)
                    && cloud.filter(known -> known.isUp() && known.hasJob()).isPresent()) {
                pendingSinceNs.putIfAbsent(host, nowNs);
            } else {
                pendingSinceNs.remove(host);
            }
            cloud.filter(known -> mayCall).ifPresent(known -> marks.addAll(vms.dueMarks(host, known, nowNs)));
        }
        return marks;
    }

    /** The hosts that only lack their declaration. CloudStack does nothing by itself about their VMs. */
    private Set<HostId> stoppable(ObservedCell view) {
        return view.hosts().stream()
                .filter(host -> view.hasProof(host)
                        && mapping != null
                        && mapping.of(host).filter(CloudHost::hasJob).isEmpty())
                .filter(host -> steps(host, view).stream()
                        .limit(1)
                        .anyMatch(step -> step instanceof Call call && call.api() == Api.DECLARE))
                .collect(Collectors.toSet());
    }

    /** The VM is null if CloudStack does not know it. */
    public List<CloudCommand> vmRead(VmId vm, @Nullable CloudVm cloud, GateState gate, long nowNs) {
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        Optional<Call> call = vms.read(vm, cloud, stoppable(view), view.isListed(vm), nowNs);
        if (call.isPresent() && isDryRun(view)) {
            vms.dryRun(vm, nowNs);
            return List.of(Note.dryRun(call.get(), ": " + call.get().why()));
        }
        if (call.isPresent() && call.get().api().isStop() && obstacle(view).isEmpty()) {
            vms.called(vm);
            return List.of(call.get());
        }
        return dueStarts(view, nowNs);
    }

    public List<CloudCommand> vmUnread(VmId vm, String why, long nowNs) {
        return vms.unread(vm, why, nowNs);
    }

    /** The error is empty after a success. Only the next reading shows the effect. */
    public void callEnded(Call call, String error, long nowNs) {
        if (call.vm() != null) {
            vms.callEnded(call.vm(), call, error, nowNs);
            if ((call.api() == Api.MARK || call.api().isStop()) && !vms.isAmongMany(call.vm(), call)) {
                readDueNs = Math.min(readDueNs, nowNs + SOON_NS);
            }
            return;
        }
        calling.remove(call.host());
        attempts.ended(call, nowNs);
        readDueNs = nowNs;
        failures.keySet().removeIf(failed -> failed.host().equals(call.host()));
        if (!error.isEmpty()) {
            failures.put(call, error);
        }
    }

    /** What has become of the VMs of lost hosts within a day, and of those that the hook refused and that are down. */
    public List<CloudStatus> statuses(GateState gate, long nowNs) {
        List<FollowedVm> shown = vms.shown();
        if (shown.isEmpty()) {
            return List.of();
        }
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        Optional<String> obstacle =
                obstacle(view).map(why -> "The coordinator makes no call to CloudStack while " + why + ".");
        Map<HostId, String> holdUps = new HashMap<>();
        List<CloudStatus> statuses = new ArrayList<>();
        for (FollowedVm vm : isDryRun(view) ? List.<FollowedVm>of() : shown) {
            String ofHost = vm.isCounted() ? holdUps.computeIfAbsent(vm.host, host -> holdUp(host, view, nowNs)) : "";
            statuses.add(vm.status(
                    obstacle.orElse(ofHost),
                    vm.isAwaited() && view.isRunning(vm.id),
                    id -> Optional.ofNullable(mapping).flatMap(known -> known.withId(id)),
                    nowNs));
        }
        return statuses;
    }

    /** Why CloudStack does not free the host's VMs; empty if nothing is wrong. */
    private String holdUp(HostId host, ObservedCell view, long nowNs) {
        Optional<String> slow = slowDisconnection(host, nowNs);
        for (CloudCommand step : slow.isPresent() ? List.<CloudCommand>of() : steps(host, view)) {
            if (step instanceof Note note) {
                return Phrases.ended("The coordinator makes " + note.text());
            }
            if (step instanceof Call call && failures.containsKey(call)) {
                return Phrases.ended("The call " + call.api().command() + " failed: " + failures.get(call));
            }
        }
        return slow.orElse("");
    }

    private Optional<String> slowDisconnection(HostId host, long nowNs) {
        return nowNs - pendingSinceNs.getOrDefault(host, nowNs) < PENDING_NS
                ? Optional.empty()
                : Optional.of("CloudStack has not disconnected " + host + " yet. If the management server that " + host
                        + " was connected to has died too, the others wait"
                        + " for cluster.heartbeat.threshold, 150 s by default.");
    }

    /**
     * For each host whose disks fail or hang, the affected VMs that CloudStack would restart. Their agent stops no
     * others. No VM migrates, because the coordinator orders no migration in CloudStack.
     *
     * @param forecast for the loss of each host
     */
    public List<RecoveryCommand.Accept> destinations(
            Map<HostId, List<CloudForecast.Restart>> forecast, GateState gate, long nowNs) {
        ObservedCell view = new ObservedCell(cell, gate, nowNs);
        List<RecoveryCommand.Accept> words = new ArrayList<>();
        forecast.forEach((host, vms) -> {
            Set<VmId> troubled = view.disks(host).troubled();
            List<Destination> restarts = vms.stream()
                    .filter(vm -> vm.destination() != null && troubled.contains(vm.vm()))
                    .map(vm -> new Destination(vm.vm(), List.of()))
                    .toList();
            if (!restarts.isEmpty() && !isDryRun(view) && obstacle(view).isEmpty()) {
                Destinations.of(restarts, List.of()).forEach(word -> words.add(new RecoveryCommand.Accept(host, word)));
            }
        });
        return words;
    }

    public boolean isDryRun(GateState gate, long nowNs) {
        return isDryRun(new ObservedCell(cell, gate, nowNs));
    }

    /** Why no call would be made now. */
    public Optional<String> obstacle(GateState gate, long nowNs) {
        return obstacle(new ObservedCell(cell, gate, nowNs));
    }

    private boolean isDryRun(ObservedCell view) {
        return dryRun || view.isInShadowMode();
    }

    private Optional<String> obstacle(ObservedCell view) {
        if (mapping == null) {
            return Optional.of(UNREAD);
        }
        Optional<String> outsider = mapping.outsiders().stream()
                .map(cloud -> "CloudStack's host " + cloud.name() + " is in the cluster but not in the cell")
                .findFirst();
        return view.unguardedHost(enforcing).or(() -> outsider);
    }

    /** The calls that are due, and the notes that are not in the history yet. */
    private List<CloudCommand> news(List<CloudCommand> plan, long nowNs) {
        return plan.stream()
                .filter(planned -> planned instanceof Call call
                        ? !calling.contains(call.host())
                                && !overlapping.contains(call.host())
                                && attempts.isDue(call, nowNs)
                        : !noted.contains(planned))
                .toList();
    }

    /** At most one call for each host. */
    private List<CloudCommand> plan(ObservedCell view, long nowNs) {
        Optional<String> obstacle = obstacle(view);
        List<CloudCommand> plan = new ArrayList<>();
        for (HostId host : view.hosts()) {
            slowDisconnection(host, nowNs).ifPresent(why -> plan.add(new Note(host, null, why)));
            for (CloudCommand step : steps(host, view)) {
                if (!(step instanceof Call call)) {
                    plan.add(step);
                } else if (isDryRun(view)) {
                    boolean isAssumed = !view.hasProof(host) && view.isSuspected(host);
                    plan.add(Note.dryRun(call, isAssumed ? " once the host is proven gone" : ": " + call.why()));
                } else {
                    if (obstacle.isPresent()) {
                        plan.add(Note.noCall(host, obstacle.get()));
                    } else if (call.api() != Api.DECLARE || !vms.holdsDeclaration(host, nowNs)) {
                        plan.add(call);
                    }
                    break;
                }
            }
        }
        return plan;
    }

    /** Shadow mode makes no proofs, so its dry run goes by suspicion. */
    private List<CloudCommand> steps(HostId host, ObservedCell view) {
        Optional<HostPlan> plan = Optional.ofNullable(mapping)
                .flatMap(known -> known.of(host))
                .map(cloud -> new HostPlan(host, view.incarnation(host), cloud, attempts));
        if (view.isJoined(host)) {
            return plan.map(known -> known.forJoinedHost(evictions, view.nowNs()))
                    .orElse(List.of());
        }
        if (view.hasProof(host)) {
            if (view.fenceAnswer(host) instanceof FenceAnswer.Unproven unproven) {
                return unproven.verdict() instanceof Verdict.Refuse no && no.reason() != Reason.HOST_ALIVE
                        ? List.of(Note.noCall(host, no.text()))
                        : List.of();
            }
        } else if (!(view.isInShadowMode() && view.isSuspected(host))) {
            return List.of();
        }
        String unpaired = mapping == null ? UNREAD : mapping.problem(host);
        return plan.map(HostPlan::forGoneHost).orElse(List.of(Note.noCall(host, unpaired)));
    }
}
