package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.LocalObservation.VmReleased;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Ends a redeemed permit once its VM has ended, so that the VM may start elsewhere. When a complete list lacks the VM,
 * this host bars its starts, and lists the VMs again. Without that barrier, another start under the same permit could
 * pass while the end is being decided.
 */
final class VmEnds {
    /** In the place of the number of a list: the barrier is not there yet. */
    private static final long NO_BARRIER = Long.MAX_VALUE;

    /** The most that wait for a change of the record; a claim that comes to light later waits for an operator. */
    private static final int RELEASES_MAX = 1_000;

    private final PermitContext agent;
    private final LocalPermits permits;
    private final Reports reports;
    private final UnusedPermits unused;

    /** VMs that seem to have ended, and the list that was begun behind their start barrier. */
    private final Map<VmId, Long> endsFrom = new HashMap<>();
    /** When the hook asked for the last start of a VM that was allowed. */
    private final Map<VmId, Long> admittedNs = new HashMap<>();
    /** When libvirt last said that it was done with a VM. */
    private final Map<VmId, Long> releasedNs = new HashMap<>();
    /** Ends of which libvirt spoke before this agent knew its incarnation and the record. */
    private final Map<VmId, VmReleased> early = new LinkedHashMap<>();

    /** From this version of the record on, nothing that an earlier agent proposed can be decided any more. */
    private long settledVersion = Long.MAX_VALUE;

    VmEnds(PermitContext agent, LocalPermits permits, Reports reports, UnusedPermits unused) {
        this.agent = agent;
        this.permits = permits;
        this.reports = reports;
        this.unused = unused;
    }

    /**
     * A start may follow now. A list that was begun before shows the VM as it was under this permit earlier; gives the
     * question of the first one that counts, for the caller to ask.
     */
    long allow(Permit permit, Out out) {
        long question = agent.nextId();
        permits.of(permit.id()).allow(question);
        unused.tell(out);
        endsFrom.remove(permit.vm());
        agent.barriers.lift(permit.vm(), out);
        return question;
    }

    void admitted(VmId vm, long askedNs) {
        admittedNs.put(vm, askedNs);
    }

    /** Call it only once the record was read. */
    void forget(Predicate<VmId> hasLeft) {
        settledVersion = Math.min(settledVersion, agent.replica.knownVersion() + 2);
        endsFrom.keySet().removeIf(hasLeft);
        admittedNs.keySet().removeIf(hasLeft);
        if (agent.replica.knownVersion() >= settledVersion || releasedNs.size() > RELEASES_MAX) {
            releasedNs.keySet().removeIf(hasLeft);
        }
    }

    void progress(Out out) {
        if (!early.isEmpty()
                && agent.local.incarnation() != null
                && agent.record().isPresent()) {
            List<VmReleased> due = List.copyOf(early.values());
            early.clear();
            due.forEach(released -> released(released, out));
        }
    }

    /** Before the list is judged: whether a view of a VM whose start was allowed counts from now on. */
    void countViews(VmsListed listed, Out out) {
        List<LocalPermit> waiting = permits.all().stream()
                .filter(local -> local.firstList.isPresent())
                .toList();
        if (waiting.isEmpty()) {
            return;
        }
        Map<Long, VmId> recorded = agent.replica.permits().stream().collect(Collectors.toMap(Permit::id, Permit::vm));
        for (LocalPermit local : waiting) {
            VmId vm = recorded.get(local.id);
            if (vm == null || (tellsOf(vm, listed) && local.firstList.getAsLong() <= listed.question())) {
                local.firstList = OptionalLong.empty();
            }
        }
        if (listed.question() == 0) {
            // The answer may have been an incomplete one.
            waiting.stream()
                    .flatMapToLong(local -> local.firstList.stream())
                    .max()
                    .ifPresent(question -> out.command(new LocalCommand.ListVms(question)));
        }
    }

    /** The process table alone shows that a VM runs, also while libvirt hangs. */
    private static boolean tellsOf(VmId vm, VmsListed listed) {
        return listed.complete()
                || (listed.scanned()
                        && listed.vms().stream().anyMatch(seen -> seen.vm().equals(vm) && seen.pid() > 0));
    }

    void listed(VmsListed listed, Predicate<Permit> redeemedAgain, long nowNs, Out out) {
        Set<VmId> running = listed.vms().stream()
                .filter(seen -> seen.pid() > 0)
                .map(VmSeen::vm)
                .collect(Collectors.toSet());
        for (Permit permit : agent.replica.ownRedeemed()) {
            if (permits.awaitsList(permit.id()) || redeemedAgain.test(permit)) {
                continue;
            }
            if (running.contains(permit.vm())) {
                permits.of(permit.id()).spend();
            } else if (!agent.inventory.lists(permit.vm())
                    && agent.local.isJoined()
                    && agent.disks.mayStillWrite(permit.vm()).isEmpty()
                    && isUsedUp(permit)
                    && agent.inventory.showsEnds(agent.context.asksForEachStart())
                    && !agent.inventory.isUndescribed(permit.vm())
                    && !listed.unnamed()
                    && isBarred(permit.vm(), listed, out)) {
                permits.end(permit.id(), true, nowNs);
                reports.verifiedGone(permit, nowNs, out);
            }
        }
    }

    /** Whether no start can be under way that the permit has allowed. */
    private boolean isUsedUp(Permit permit) {
        return permits.isSpent(permit.id())
                || isOfClearedIncarnation(permit)
                || isReleased(permit)
                || permits.isGivenUp(permit);
    }

    /** Whether the permit's incarnation, or a later one, has ended and was found to have no VM or start left. */
    private boolean isOfClearedIncarnation(Permit permit) {
        return permit.destinationIncarnation().counter() <= permits.clearedCounter;
    }

    /**
     * Whether this list was begun behind the VM's barrier. If not, asks for the step that is missing, or repeats it.
     */
    private boolean isBarred(VmId vm, VmsListed listed, Out out) {
        Long from = endsFrom.putIfAbsent(vm, NO_BARRIER);
        if (from != null && listed.question() >= from) {
            return true;
        }
        if (from == null || (listed.question() == 0 && from == NO_BARRIER)) {
            out.command(new LocalCommand.StoreBarrier(vm));
        } else if (listed.question() == 0) {
            out.command(new LocalCommand.ListVms(from));
        }
        return false;
    }

    void barred(VmId vm, Out out) {
        if (endsFrom.getOrDefault(vm, 0L) == NO_BARRIER) {
            long question = agent.nextId();
            endsFrom.put(vm, question);
            out.command(new LocalCommand.ListVms(question));
        }
    }

    /**
     * Libvirt says that nothing of the VM is left here. A claim whose start was allowed before that counts as seen: the
     * next complete list without the VM ends it. One that was allowed since is another start's.
     */
    void released(VmReleased released, Out out) {
        if (agent.local.incarnation() == null || agent.record().isEmpty()) {
            early.put(released.vm(), released); // an agent that has just begun; read again when it knows
            return;
        }
        releasedNs.merge(released.vm(), released.saidNs(), Math::max);
        if (admittedNs.getOrDefault(released.vm(), Long.MIN_VALUE) >= released.saidNs()) {
            return;
        }
        for (Permit permit : agent.replica.ownRedeemed()) {
            // A gate's permit was not the claim of any start that this hook allowed.
            boolean used = permit.vm().equals(released.vm())
                    && permit.isHeldBy(agent.self(), agent.local.requireIncarnation())
                    && permit.isClaim()
                    && takenNs(permit) < released.saidNs();
            if (used) {
                permits.of(permit.id()).firstList = OptionalLong.empty();
                permits.of(permit.id()).spend();
                out.command(new LocalCommand.ListVms(agent.nextId()));
            }
        }
    }

    /** A claim that an earlier agent had begun may be decided only after libvirt was done with its start. */
    private boolean isReleased(Permit permit) {
        return permit.isClaim()
                && permit.isHeldBy(agent.self(), agent.local.requireIncarnation())
                && takenNs(permit) < releasedNs.getOrDefault(permit.vm(), Long.MIN_VALUE);
    }

    /** When a claim was asked for, by its name: what an earlier agent allowed since is not ended by an older word. */
    private static long takenNs(Permit claim) {
        String tail = claim.requestId().substring(claim.requestId().lastIndexOf('-') + 1);
        return tail.matches("\\d{1,18}") ? Long.parseLong(tail) : Long.MAX_VALUE;
    }
}
