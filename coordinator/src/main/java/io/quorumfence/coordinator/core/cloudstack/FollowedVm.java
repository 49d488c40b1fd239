package io.quorumfence.coordinator.core.cloudstack;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Api;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudHost.Mark;
import io.quorumfence.coordinator.core.cloudstack.CloudOutlook.Phase;
import io.quorumfence.coordinator.core.cloudstack.CloudRules.Way;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides the forced stop and the starts of one VM, from the loss of its host or a refusal until it runs. */
final class FollowedVm {
    private static final int STOP_TRIES = 3;
    /** A forced stop hits the VM wherever it is, so it needs a fresh reading. */
    private static final long FRESH_NS = SECONDS.toNanos(5);

    private static final long STOP_IN_FLIGHT_NS = FRESH_NS + SECONDS.toNanos(CloudCommand.STOP_VALID_SECONDS);
    /** CloudStack's HA gets this long to start a VM that it has stopped itself. */
    private static final long HA_GRACE_NS = SECONDS.toNanos(3);
    /** A router may serve another network, so it delays a VM only for this long. */
    private static final long ROUTER_WAIT_NS = SECONDS.toNanos(10);
    /** Each failed start adds events to CloudStack's database, so the pauses are short only for this long. */
    private static final long EAGER_NS = HOURS.toNanos(1);

    private static final long SHORT_PAUSE_NS = SECONDS.toNanos(8);
    private static final long LONG_PAUSE_NS = MINUTES.toNanos(1);
    private static final long BLOCKED_NS = SECONDS.toNanos(30);
    private static final long OVERDUE_NS = MINUTES.toNanos(3);
    private static final long NEVER = Long.MIN_VALUE / 2;

    final VmId id;
    final HostId host;
    /** The incarnation of the host that it was lost with; 0 if the hook only refused it. */
    final long incarnation;

    private final long openedNs;
    private Phase phase = Phase.RESTARTING;
    private @Nullable CloudVm last;
    private @Nullable CloudHost lostHost;
    private @Nullable Mark mark;
    /** CloudStack counts it on the lost host, or has not been asked yet. */
    private boolean isCounted;
    /** It had left the lost host at a moment when no declaration ran, so no declaration has it in its list. */
    private boolean isClear;
    /** More than a heartbeat of unknown age says that it should run. */
    private boolean isWanted;

    private boolean isRefused;
    private boolean isUnreadable;
    private int stopTries;
    private int failedStarts;
    private int pauses;
    private String failure = "";
    private String waitsFor = "";
    private long newsNs;
    private long knownNs;
    private long freedNs;
    private long dueNs = NEVER;
    private long settledNs = NEVER;
    private long stopSentNs = NEVER;
    private long stoppedSinceNs = NEVER;

    /**
     * The circumstances of a decision.
     *
     * @param mayStop its host is proven gone and disconnected, and no declaration runs
     * @param isListed an agent lists the VM
     * @param isRouterAwaited a followed router or system VM does not run yet
     */
    record Situation(boolean mayStop, boolean isListed, boolean isRouterAwaited) {}

    FollowedVm(VmId id, HostId host, long incarnation, long nowNs) {
        this.id = id;
        this.host = host;
        this.incarnation = incarnation;
        isCounted = incarnation > 0;
        openedNs = nowNs;
        newsNs = nowNs;
        knownNs = nowNs;
        freedNs = nowNs;
    }

    void refused(long atNs) {
        isRefused = true;
        isWanted = true;
        newsNs = Math.max(newsNs, atNs);
    }

    void marked(Mark found, long nowNs) {
        if (mark == null || found.atSeconds() < mark.atSeconds()) {
            mark = found;
            isWanted = true;
            newsNs = nowNs;
        }
    }

    /** The host is null if CloudStack has none of that name. */
    void hostRead(@Nullable CloudHost cloud, boolean isGone, long nowNs) {
        lostHost = cloud;
        CloudVm listed = cloud == null ? null : cloud.guests().vms().get(id);
        if (isGone && listed != null && listed.isActive()) {
            last = listed;
            isCounted = true;
            isWanted = true;
            isClear = false;
            knownNs = nowNs;
        } else if (cloud != null || !isGone) {
            if (isCounted) {
                isCounted = false;
                freedNs = nowNs;
                dueNs = nowNs;
                pauses = 0;
            }
            isClear |=
                    cloud != null && !cloud.hasJob() && cloud.guests().unread().isEmpty();
        }
    }

    boolean isOpen() {
        return settledNs < newsNs;
    }

    boolean isSettledBefore(long atNs) {
        return !isOpen() && settledNs < atNs;
    }

    boolean isAwaited() {
        return isOpen() && phase == Phase.RESTARTING;
    }

    boolean isLostWith(HostId other, long otherIncarnation) {
        return host.equals(other) && incarnation == otherIncarnation;
    }

    /** Whether the other mark tells of a later loss of this VM. */
    boolean isOlderThan(Mark other) {
        return mark == null || mark.atSeconds() < other.atSeconds();
    }

    boolean isCounted() {
        return isOpen() && isCounted;
    }

    boolean isRefused() {
        return isOpen() && isRefused;
    }

    long dueNs() {
        return dueNs;
    }

    long knownNs() {
        return Math.max(knownNs, newsNs);
    }

    /** Until it has been read, it may be a router. */
    VmKind kind() {
        return last == null ? VmKind.ROUTER : last.kind();
    }

    /** After a forced stop, only the mark tells another coordinator that the VM should run. */
    boolean lacksMark() {
        return isCounted() && mark == null && last != null && last.isHa();
    }

    void leaveToDeclaration() {
        stopTries = STOP_TRIES;
    }

    /** A declaration would restart the VM while a coordinator's forced stop may still be on its way. */
    boolean holdsDeclaration(long nowNs) {
        return isCounted()
                && last != null
                && last.way() == Way.DIRECT
                && (last.hasJob()
                        || nowNs - stopSentNs < STOP_IN_FLIGHT_NS
                        || (stopTries < STOP_TRIES && last.isRunning()));
    }

    boolean isChangingOnHost() {
        return isCounted() && last != null && last.way() == Way.DIRECT && !last.isRunning();
    }

    /** A stop would wait behind a pending job or a start, which may bring the VM up on another host. */
    private boolean isStoppable() {
        return last != null && last.way() == Way.DIRECT && isIdle(last) && stopTries < STOP_TRIES && !lacksMark();
    }

    private static boolean isIdle(CloudVm vm) {
        return vm.isRunning() && !vm.hasJob();
    }

    boolean isDue(boolean mayStop, boolean isRouterAwaited, long nowNs) {
        return isOpen() && nowNs >= dueNs && (isCounted ? mayStop && isStoppable() : !yields(isRouterAwaited, nowNs));
    }

    private boolean yields(boolean isRouterAwaited, long nowNs) {
        return isRouterAwaited && kind() == VmKind.USER && nowNs - freedNs < ROUTER_WAIT_NS;
    }

    /** Whether the decision depends on the events of its starts, which can be very many. */
    boolean needsStarts(CloudVm withStops) {
        return needsHaAttempt(withStops) || new VmEvents(withStops.events(), mark).isStoppedByOwner();
    }

    /** While the event of an attempt is not purged, neither is that of a later stop by the owner. */
    private boolean needsHaAttempt(CloudVm cloud) {
        return !isWanted || (cloud.way() == Way.HA_FIRST && !isRefused);
    }

    /** The call that a reading asks for. The VM is null if CloudStack does not know it. */
    Optional<Call> read(@Nullable CloudVm cloud, Situation now, long askedNs, long nowNs) {
        last = cloud;
        knownNs = nowNs;
        isUnreadable = false;
        waitsFor = "";
        phase = Phase.RESTARTING;
        pause(nowNs);
        if (cloud != null && cloud.isActive()) {
            return whileActive(cloud, now, askedNs, nowNs);
        }
        if (cloud == null || (cloud.isStopped() && !cloud.isHa())) {
            settle(Phase.LEFT_ALONE, askedNs);
        } else if (!cloud.isStopped() || new VmEvents(cloud.events(), mark).isStoppedByOwner()) {
            settle(Phase.STOPPED, askedNs);
        } else if (isLeftStopped(cloud, nowNs) && !now.isListed() && !yields(now.isRouterAwaited(), nowNs)) {
            String why = incarnation == 0
                    ? "CloudStack left the VM Stopped after the hook refused it"
                    : "the VM was lost with its host, and is Stopped";
            return Optional.of(call(cloud.kind().start(), why));
        }
        return Optional.empty();
    }

    private Optional<Call> whileActive(CloudVm cloud, Situation now, long askedNs, long nowNs) {
        boolean isOnLostHost = lostHost != null && cloud.host().equals(lostHost.id());
        if (isOnLostHost && isCounted) {
            if (now.mayStop() && isStoppable()) {
                stopTries++;
                if (nowNs - askedNs < FRESH_NS) {
                    stopSentNs = nowNs;
                    return Optional.of(call(cloud.kind().stop(), "CloudStack still counts the VM on the dead host"));
                }
            }
        } else if (cloud.isRunning() && (!isOnLostHost || now.isListed())) {
            phase = Phase.RUNNING;
            failure = "";
            failedStarts = 0;
            // If someone else has restarted it, a forced stop may still hit it. It must then be started again.
            long safeNs = incarnation == 0 ? NEVER : freedNs + 2 * STOP_IN_FLIGHT_NS;
            dueNs = Math.max(dueNs, safeNs);
            if (askedNs >= safeNs && !isCounted && !cloud.hasJob() && !mayBeInDeclaration()) {
                settle(Phase.RUNNING, askedNs);
            }
        }
        return Optional.empty();
    }

    private boolean mayBeInDeclaration() {
        return !isClear && lostHost != null && lostHost.hasJob();
    }

    private boolean isLeftStopped(CloudVm cloud, long nowNs) {
        VmEvents events = new VmEvents(cloud.events(), mark);
        stoppedSinceNs = stoppedSinceNs == NEVER ? nowNs : stoppedSinceNs;
        if (cloud.hasJob() || isCounted) {
            return false;
        }
        if (events.hasStop() && mayBeInDeclaration()) {
            waitsFor = "A running declaration of " + host + " would stop it again, so its start waits for that job.";
            return false;
        }
        if (events.hasOurStop()) {
            return true;
        }
        if (needsHaAttempt(cloud) && !events.hasHaAttempt()) {
            waitsFor = "CloudStack has it as Stopped, and its HA has not tried to restart it.";
            return false;
        }
        return isRefused || nowNs - stoppedSinceNs >= HA_GRACE_NS;
    }

    void settle(Phase end, long askedNs) {
        phase = end;
        settledNs = askedNs;
    }

    /** Whether it is the first of several failures in a row. */
    boolean unread(String why, long nowNs) {
        boolean isFirst = !isUnreadable;
        isUnreadable = true;
        waitsFor = Phrases.ended("It cannot be read in CloudStack: " + why);
        stopTries += isCounted ? 1 : 0;
        pause(nowNs);
        return isFirst;
    }

    /** The error is empty after a success. */
    void callEnded(Call call, String error, long nowNs) {
        if (call.api().isStop()) {
            // After a success, the next list of the host's VMs makes it due.
            dueNs = isCounted ? nowNs + (error.isEmpty() ? SHORT_PAUSE_NS : SECONDS.toNanos(2)) : nowNs;
        } else if (error.isEmpty()) {
            dueNs = nowNs;
        } else {
            failure = error;
            failedStarts++;
            pause(nowNs);
        }
    }

    private void pause(long nowNs) {
        long growingNs = SECONDS.toNanos(1L << Math.min(pauses++, 6));
        dueNs = nowNs + Math.min(growingNs, nowNs - openedNs < EAGER_NS ? SHORT_PAUSE_NS : LONG_PAUSE_NS);
    }

    private Call call(Api api, String why) {
        return new Call(api, host, id, id.toString(), incarnation, why);
    }

    /** Most refusals concern a VM that runs. */
    boolean isShown() {
        return incarnation > 0 || (isAwaited() && stoppedSinceNs != NEVER);
    }

    /** @param holdUp a sentence on what keeps the coordinator or CloudStack from acting; empty if nothing does */
    CloudOutlook outlook(String holdUp, boolean isSeenRunning, Function<String, Optional<HostId>> hosts, long nowNs) {
        String name = last == null ? "" : last.name();
        if (isSeenRunning) {
            return new CloudOutlook(id, name, host, Phase.RUNNING, null, null, "");
        }
        if (phase == Phase.LEFT_ALONE) {
            RecoveryRefusal why = RecoveryRefusal.CLOUD_NO_HA;
            return new CloudOutlook(
                    id, name, host, phase, null, why, last == null ? "CloudStack does not list it." : why.sentence());
        }
        if (phase != Phase.RESTARTING) {
            return new CloudOutlook(
                    id,
                    name,
                    host,
                    phase,
                    last == null ? null : hosts.apply(last.host()).orElse(null),
                    null,
                    "");
        }
        String problem = holdUp.isEmpty() ? problem(nowNs) : holdUp;
        if (problem.isEmpty() && !failure.isEmpty()) {
            return new CloudOutlook(
                    id,
                    name,
                    host,
                    failedStarts > 1 ? Phase.BLOCKED : phase,
                    null,
                    RecoveryRefusal.CLOUD_START_FAILED,
                    Phrases.ended("CloudStack failed to start it: " + failure));
        }
        boolean isBlocked = nowNs - openedNs > (problem.isEmpty() ? OVERDUE_NS : BLOCKED_NS);
        String reason = problem.isEmpty() ? progress(isBlocked) : problem;
        return new CloudOutlook(
                id,
                name,
                host,
                isBlocked ? Phase.BLOCKED : phase,
                null,
                reason.isEmpty() ? null : RecoveryRefusal.CLOUD_WAITING,
                reason);
    }

    private String problem(long nowNs) {
        boolean isBusy = isCounted
                && last != null
                && last.hasJob()
                && nowNs - Math.max(openedNs, stopSentNs) > STOP_IN_FLIGHT_NS;
        return isBusy
                ? "CloudStack frees it from " + host + " only after its other work, such as a snapshot, has ended."
                : waitsFor;
    }

    private String progress(boolean isOverdue) {
        if (isCounted && lostHost != null && lostHost.isDegraded() && lostHost.hasJob()) {
            return "CloudStack still counts "
                    + Phrases.count(lostHost.guests().vms().size(), "VM") + " on " + host
                    + ". It frees one every 2 s, and a busy VM delays the rest.";
        }
        return isOverdue
                ? "CloudStack still has it as " + (last == null ? "unknown" : last.state())
                        + (isCounted ? " on " + host : "") + "."
                : "";
    }
}
