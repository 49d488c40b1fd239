package io.quorumfence.coordinator.cloudstack.core;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import io.quorumfence.coordinator.cloudstack.core.CloudRules.Way;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides the forced stop and the starts of one VM, from the loss of its host or a refusal until it runs. */
final class FollowedVm {
    private static final int STOP_TRIES = 3;
    /** A forced stop hits the VM wherever it is, so it needs a fresh reading. */
    private static final long FRESH_NS = SECONDS.toNanos(5);

    private static final long STOP_IN_FLIGHT_NS = FRESH_NS + SECONDS.toNanos(CloudCommand.STOP_VALID_SECONDS);
    /** CloudStack's HA gets this long to start a VM that it has stopped itself. */
    private static final long HA_GRACE_NS = SECONDS.toNanos(3);
    /** After this a VM starts without its router, so that CloudStack reports what is wrong. */
    private static final long ROUTER_WAIT_NS = MINUTES.toNanos(5);

    private static final long ROUTER_PAUSE_NS = SECONDS.toNanos(2);
    /** Each failed start adds events to CloudStack's database, so the pauses are short only for this long. */
    private static final long EAGER_NS = HOURS.toNanos(1);

    private static final long SHORT_PAUSE_NS = SECONDS.toNanos(8);
    private static final long LONG_PAUSE_NS = MINUTES.toNanos(1);
    private static final long BLOCKED_NS = SECONDS.toNanos(30);
    private static final long OVERDUE_NS = MINUTES.toNanos(3);
    private static final long NEVER = Long.MIN_VALUE / 2;
    /** The parts of CloudStack's errors that differ between VMs with the same cause. */
    private static final Pattern IDS = Pattern.compile(
            " ?(\\{\"[^}]*}?|\\[?\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}]?)|(?<=for vm) \\d+");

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
    /** Our stop has succeeded, and no reading has shown that yet. */
    private boolean isStopDone;

    private boolean isStartOrdered;
    /** The start that the last reading asked for, until it is ordered. */
    private @Nullable Call start;
    /** Why it is not started yet, although nothing is wrong. */
    private String heldBy = "";

    private int stopTries;
    private int failedStarts;
    private int pauses;
    private String failure = "";
    private String waitsFor = "";
    private long newsNs;
    private long knownNs;
    private long freedNs;
    /** When the reading that gave {@code last} was requested. */
    private long lastAskedNs = NEVER;
    /** When the snapshot that showed it off its host was requested. */
    private long leftAskedNs = NEVER;

    private long startReadNs = NEVER;
    private long dueNs = NEVER;
    private long settledNs = NEVER;
    private long stopSentNs = NEVER;
    private long stoppedSinceNs = NEVER;

    /**
     * The circumstances of a decision.
     *
     * @param mayStop its host is proven gone and disconnected, and no declaration runs
     * @param isListed an agent lists the VM
     */
    record Situation(boolean mayStop, boolean isListed) {}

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
    void hostRead(@Nullable CloudHost cloud, boolean isGone, long askedNs, long nowNs) {
        lostHost = cloud;
        if (askedNs <= leftAskedNs) {
            return;
        }
        CloudVm listed = cloud == null ? null : cloud.guests().vms().get(id);
        if (isGone && listed != null && listed.isActive()) {
            last = listed;
            isCounted = true;
            isWanted = true;
            isClear = false;
            knownNs = nowNs;
        } else if (cloud != null || !isGone) {
            free(nowNs);
            isClear |=
                    cloud != null && !cloud.hasJob() && cloud.guests().unread().isEmpty();
        }
    }

    private void free(long nowNs) {
        if (isCounted) {
            isCounted = false;
            isStopDone = false;
            freedNs = nowNs;
            dueNs = nowNs;
            pauses = 0;
        }
    }

    /** A snapshot shows the VM off its host sooner than a reading of all hosts and their comments does. */
    void snapshotRead(CloudSnapshot snapshot, long askedNs, long nowNs) {
        CloudVm listed = snapshot.vms().get(id);
        if (listed == null || askedNs < lastAskedNs) {
            return;
        }
        last = listed;
        lastAskedNs = askedNs;
        isStopDone = false;
        String lostId = lostHost == null ? "" : lostHost.id();
        boolean isHostIdle = snapshot.capacity().hosts().stream()
                .anyMatch(
                        load -> load.host().id().equals(lostId) && !load.host().hasJob());
        if (isCounted && isHostIdle && !(listed.isActive() && listed.host().equals(lostId))) {
            free(nowNs);
            isClear = true;
            leftAskedNs = askedNs;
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

    boolean isDue(boolean mayStop, long nowNs) {
        return isOpen() && nowNs >= dueNs && (!isCounted || (mayStop && isStoppable()));
    }

    boolean isKnown() {
        return last != null;
    }

    /** Only for a VM that {@link #isKnown}. */
    CloudVm known() {
        return Objects.requireNonNull(last);
    }

    /** It may be a router, or be starting, so other starts wait for its first reading. */
    boolean isUnread() {
        return isAwaited() && !isCounted && last == null && !isUnreadable;
    }

    boolean isStopDone() {
        return isCounted() && isStopDone;
    }

    boolean hasFailedToStart() {
        return failedStarts > 0;
    }

    /** As far as is known, it needs a start. A VM that has just left its host may still be listed there. */
    boolean seemsStopped() {
        if (!isAwaited() || isCounted || isStartOrdered || last == null || !last.isHa()) {
            return false;
        }
        return last.isStopped() ? !last.hasJob() : lastAskedNs < freedNs && isOnLostHost(last);
    }

    private boolean isOnLostHost(CloudVm cloud) {
        return lostHost != null && cloud.host().equals(lostHost.id());
    }

    /** A start that finds its router Starting sleeps in CloudStack for vm.op.wait.interval, 120 s by default. */
    boolean waitsFor(FollowedVm router, long nowNs) {
        return kind() == VmKind.USER
                && (isCounted || nowNs - freedNs < ROUTER_WAIT_NS)
                && !Collections.disjoint(
                        known().details().networks(), router.known().details().networks());
    }

    /** Its first start is still to be ordered, and it is not known to be stuck. */
    boolean isUrgent(long nowNs) {
        return (isCounted || seemsStopped()) && failedStarts == 0 && nowNs - openedNs < 2 * BLOCKED_NS;
    }

    void hold(String why) {
        heldBy = why;
    }

    /** The start that a fresh reading asked for. An owner may have stopped the VM since an older one. */
    Optional<Call> freshStart(long nowNs) {
        return Optional.ofNullable(start).filter(call -> nowNs - startReadNs < FRESH_NS);
    }

    /** Our start is pending, and not for so long that it must be stuck or past its placement. */
    boolean hasRecentStart(long nowNs) {
        return isStartOrdered && nowNs - startReadNs < 2 * BLOCKED_NS;
    }

    void startOrdered() {
        start = null;
        isStartOrdered = true;
    }

    /** Whether the decision depends on the events of its starts, which can be very many. */
    boolean needsStarts(CloudVm withStops) {
        return needsHaAttempt(withStops) || new VmEvents(withStops.events(), mark).isStoppedByOwner();
    }

    /** While the event of an attempt is not purged, neither is that of a later stop by the owner. */
    private boolean needsHaAttempt(CloudVm cloud) {
        return !isWanted || (cloud.way() == Way.HA_FIRST && !isRefused);
    }

    /** The call that a reading asks for. A start then waits for its turn. The VM is null if CloudStack has none. */
    Optional<Call> read(@Nullable CloudVm cloud, Situation now, long askedNs, long nowNs) {
        last = cloud;
        lastAskedNs = askedNs;
        start = null;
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
        } else if (isLeftStopped(cloud, nowNs) && !now.isListed()) {
            String why = incarnation == 0
                    ? "CloudStack left the VM Stopped after the hook refused it"
                    : "the VM was lost with its host, and is Stopped";
            start = call(cloud.kind().start(), why);
            startReadNs = nowNs;
            dueNs = nowNs;
            pauses--;
        }
        return Optional.ofNullable(start);
    }

    private Optional<Call> whileActive(CloudVm cloud, Situation now, long askedNs, long nowNs) {
        boolean isOnLostHost = isOnLostHost(cloud);
        if (cloud.kind() == VmKind.ROUTER && cloud.isStarting()) {
            dueNs = Math.min(dueNs, nowNs + ROUTER_PAUSE_NS);
        }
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

    /** The stop's job id is used up, so no coordinator's stop can run any more. */
    void stopJobFailed() {
        leaveToDeclaration();
        stopSentNs = NEVER;
    }

    /** Another coordinator's start had the same number, so ours did nothing. */
    void startOvertaken(long nowNs) {
        isStartOrdered = false;
        dueNs = nowNs + SECONDS.toNanos(1);
    }

    /**
     * @param error empty after a success
     * @param shortage a sentence on the capacity that the VM lacks, or empty
     */
    void callEnded(Call call, String error, String shortage, long nowNs) {
        if (call.api().isStop()) {
            // After a success, the next snapshot or list of the host's VMs makes it due.
            isStopDone = error.isEmpty();
            dueNs = isCounted ? nowNs + (error.isEmpty() ? SHORT_PAUSE_NS : SECONDS.toNanos(2)) : nowNs;
            return;
        }
        isStartOrdered = false;
        if (error.isEmpty()) {
            last = last == null ? null : last.inState("Running");
            lastAskedNs = nowNs;
            dueNs = nowNs;
        } else {
            failure = Phrases.joined(Phrases.ended(IDS.matcher(error).replaceAll("")), shortage);
            failedStarts++;
            pause(nowNs);
            pauses++;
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
    CloudStatus status(String holdUp, boolean isSeenRunning, Function<String, Optional<HostId>> hosts, long nowNs) {
        String name = last == null ? "" : last.name();
        if (isSeenRunning) {
            return new CloudStatus(id, name, host, Phase.RUNNING, null, null, "");
        }
        if (phase == Phase.LEFT_ALONE) {
            RecoveryRefusal why = RecoveryRefusal.CLOUD_NO_HA;
            return new CloudStatus(
                    id, name, host, phase, null, why, last == null ? "CloudStack does not list it." : why.sentence());
        }
        if (phase != Phase.RESTARTING) {
            return new CloudStatus(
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
            return new CloudStatus(
                    id,
                    name,
                    host,
                    failedStarts > 1 ? Phase.BLOCKED : phase,
                    null,
                    RecoveryRefusal.CLOUD_START_FAILED,
                    "CloudStack failed to start it: " + failure);
        }
        boolean isBlocked = nowNs - openedNs > (problem.isEmpty() ? OVERDUE_NS : BLOCKED_NS);
        String reason = problem.isEmpty() ? progress(isBlocked, nowNs) : problem;
        return new CloudStatus(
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
                && !isOurStopPending()
                && nowNs - Math.max(openedNs, stopSentNs) > STOP_IN_FLIGHT_NS;
        return isBusy
                ? "CloudStack frees it from " + host + " only after its other work, such as a snapshot, has ended."
                : waitsFor;
    }

    private boolean isOurStopPending() {
        return last != null && last.details().job().equals(call(Api.STOP, "").stopJob());
    }

    private String progress(boolean isOverdue, long nowNs) {
        boolean isSlow = nowNs - openedNs > STOP_IN_FLIGHT_NS;
        if (isCounted && isSlow && isOurStopPending()) {
            return "The coordinator's forced stop is pending in CloudStack, which may be overloaded or have other work"
                    + " on the VM.";
        }
        if (isStartOrdered) {
            return isSlow ? "The coordinator's start is pending in CloudStack." : "";
        }
        if (seemsStopped() && !heldBy.isEmpty()) {
            return heldBy;
        }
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
