package io.quorumfence.coordinator.core.cloudstack;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.core.FenceAnswer;
import io.quorumfence.coordinator.core.GateState;
import io.quorumfence.coordinator.core.Reason;
import io.quorumfence.coordinator.core.Verdict;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Note;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cell with CloudStack and decides on the next call. Pure, and for one thread. A call is decided only at
 * the moment when a reading of CloudStack arrives, against the agents' newest statuses. What a successor must know is
 * kept in CloudStack, so any number of coordinators may run and die.
 */
public final class CloudStackPlanner {
    private static final long REST_NS = SECONDS.toNanos(10);
    private static final long RETRY_NS = SECONDS.toNanos(2);
    private static final String UNREAD = "CloudStack's hosts cannot be read";

    private final CellId cell;
    private final boolean dryRun;
    private final BiPredicate<HostId, String> isNamed;
    private final Attempts attempts = new Attempts(SECONDS.toNanos(60));
    private final RefusedVms vms = new RefusedVms();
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
        CellSight sight = new CellSight(cell, gate, nowNs);
        List<CloudCommand> commands = new ArrayList<>();
        if (!isReading
                && (nowNs >= readDueNs
                        || (mapping != null && !news(plan(sight), nowNs).isEmpty()))) {
            isReading = true;
            readDueNs = Long.MAX_VALUE;
            overlapping = Set.copyOf(calling);
            commands.add(new CloudCommand.ReadHosts());
        }
        if (mapping != null && (isDryRun(sight) || obstacle(sight).isEmpty())) {
            commands.addAll(vms.dueReadings(nowNs));
        }
        return commands;
    }

    /** The agents to ask about their hook after each reading of CloudStack, before the reading is handed over. */
    public List<HostId> answering(GateState gate, long nowNs) {
        return new CellSight(cell, gate, nowNs).answering();
    }

    public void hooksRead(Set<HostId> nowEnforcing) {
        enforcing = Set.copyOf(nowEnforcing);
    }

    public void hookRefused(HostId host, VmId vm, long atNs) {
        vms.refused(host, vm, atNs);
    }

    /** The hosts are null if the reading failed. */
    public List<CloudCommand> hostsRead(@Nullable List<CloudHost> hosts, GateState gate, long nowNs) {
        CellSight sight = new CellSight(cell, gate, nowNs);
        isReading = false;
        mapping = hosts == null ? null : new HostMapping(sight.hosts(), isNamed, hosts);
        List<CloudCommand> plan = plan(sight);
        boolean isHeldUp =
                !plan.isEmpty() && !isDryRun(sight) && obstacle(sight).isPresent();
        readDueNs = Math.min(readDueNs, nowNs + (hosts == null || isHeldUp ? RETRY_NS : REST_NS));
        List<CloudCommand> commands = news(plan, nowNs);
        noted = new HashSet<>();
        for (CloudCommand planned : plan) {
            if (planned instanceof Note note) {
                noted.add(note);
            } else if (planned instanceof Call call && commands.contains(call)) {
                calling.add(call.host());
            }
        }
        return commands;
    }

    /** The VM is null if CloudStack does not know it. */
    public List<CloudCommand> vmRead(VmId vm, @Nullable CloudVm cloud, GateState gate, long nowNs) {
        CellSight sight = new CellSight(cell, gate, nowNs);
        Optional<Call> start = vms.read(vm, cloud).filter(call -> !sight.isListed(vm));
        if (start.isPresent() && isDryRun(sight)) {
            vms.settle(vm);
            vms.ended(vm, nowNs);
            return List.of(Note.dryRun(start.get(), ": " + start.get().why()));
        }
        if (start.isPresent() && obstacle(sight).isEmpty()) {
            return List.of(start.get());
        }
        vms.ended(vm, nowNs);
        return List.of();
    }

    public List<CloudCommand> vmUnread(VmId vm, String why, long nowNs) {
        vms.ended(vm, nowNs);
        return vms.unread(vm, why);
    }

    /** Whatever its result: the next reading shows the effect. */
    public void callEnded(Call call, long nowNs) {
        if (call.vm() != null) {
            vms.ended(call.vm(), nowNs);
        } else {
            calling.remove(call.host());
            attempts.ended(call, nowNs);
            readDueNs = nowNs;
        }
    }

    public boolean isDryRun(GateState gate, long nowNs) {
        return isDryRun(new CellSight(cell, gate, nowNs));
    }

    /** Why no call would be made now. */
    public Optional<String> obstacle(GateState gate, long nowNs) {
        return obstacle(new CellSight(cell, gate, nowNs));
    }

    private boolean isDryRun(CellSight sight) {
        return dryRun || sight.isInShadowMode();
    }

    private Optional<String> obstacle(CellSight sight) {
        if (mapping == null) {
            return Optional.of(UNREAD);
        }
        Optional<String> outsider = mapping.outsiders().stream()
                .map(cloud -> "CloudStack's host " + cloud.name() + " is in the cluster but not in the cell")
                .findFirst();
        return sight.unguardedHost(enforcing).or(() -> outsider);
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
    private List<CloudCommand> plan(CellSight sight) {
        Optional<String> obstacle = obstacle(sight);
        List<CloudCommand> plan = new ArrayList<>();
        for (HostId host : sight.hosts()) {
            for (CloudCommand step : steps(host, sight)) {
                if (!(step instanceof Call call)) {
                    plan.add(step);
                } else if (isDryRun(sight)) {
                    boolean isAssumed = !sight.hasProof(host) && sight.isSuspected(host);
                    plan.add(Note.dryRun(call, isAssumed ? " once the host is proven gone" : ": " + call.why()));
                } else {
                    plan.add(obstacle.<CloudCommand>map(why -> Note.noCall(host, why))
                            .orElse(call));
                    break;
                }
            }
        }
        return plan;
    }

    /** Shadow mode makes no proofs, so its dry run goes by suspicion. */
    private List<CloudCommand> steps(HostId host, CellSight sight) {
        Optional<HostPlan> plan = Optional.ofNullable(mapping)
                .flatMap(known -> known.of(host))
                .map(cloud -> new HostPlan(host, sight.incarnation(host), cloud, attempts));
        if (sight.isJoined(host)) {
            return plan.map(HostPlan::forJoinedHost).orElse(List.of());
        }
        if (sight.hasProof(host)) {
            if (sight.fenceAnswer(host) instanceof FenceAnswer.Unproven unproven) {
                return unproven.verdict() instanceof Verdict.Refuse no && no.reason() != Reason.HOST_ALIVE
                        ? List.of(Note.noCall(host, no.text()))
                        : List.of();
            }
        } else if (!(sight.isInShadowMode() && sight.isSuspected(host))) {
            return List.of();
        }
        String unpaired = mapping == null ? UNREAD : mapping.problem(host);
        return plan.map(HostPlan::forGoneHost).orElse(List.of(Note.noCall(host, unpaired)));
    }
}
