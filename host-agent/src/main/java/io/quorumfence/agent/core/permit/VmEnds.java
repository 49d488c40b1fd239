package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.LocalObservation.VmReleased;
import io.quorumfence.model.observation.LocalObservation.VmsListed;

/**
 * The end of a redeemed permit with its VM: seen running here, gone from a complete list, then behind the start
 * barrier, then gone from a list that was begun after that. Without the barrier the next start under the same permit
 * could pass while its end is being decided.
 */
final class VmEnds {
    /** In the place of the number of a list: the barrier is not there yet. */
    private static final long NO_BARRIER = Long.MAX_VALUE;

    private VmEnds() {}

    static void listed(PermitState s, VmsListed listed, long nowNs, Out out) {
        for (Permit permit : s.replica.ownRedeemed()) {
            boolean here = s.inventory.lists(permit.vm());
            if (s.sightsFrom.containsKey(permit.id()) || isRedeemedAgain(s, permit)) {
                continue;
            }
            if (s.inventory.runs(permit.vm())) {
                s.seenRunning.add(permit.id());
            } else if (!here
                    && s.local.isJoined()
                    && s.disks.mayStillWrite(permit.vm()).isEmpty()
                    && isUsedUp(s, permit)
                    && listed.complete()
                    && !listed.unnamed()
                    && isBarred(s, permit.vm(), listed, out)) {
                s.end(permit.id(), true, nowNs);
                Reports.verifiedGone(s, permit, nowNs, out);
            }
        }
    }

    /** Whether no start can be under way that the permit has allowed. */
    private static boolean isUsedUp(PermitState s, Permit permit) {
        return s.seenRunning.contains(permit.id())
                || isOfClearedLife(s, permit)
                || isReleased(s, permit)
                || Reports.isGivenUp(s, permit);
    }

    /** Its caller starts the VM once more under it, and is told yes from a record that may not show the end. */
    static boolean isRedeemedAgain(PermitState s, Permit permit) {
        return !s.redeems.isEmpty() && s.redeems.values().stream().anyMatch(wait -> wait.permit() == permit.id());
    }

    /** Found cleared, neither that life nor one before it has a start under way, whatever its next process has seen. */
    private static boolean isOfClearedLife(PermitState s, Permit permit) {
        return permit.destinationIncarnation().counter() <= s.clearedCounter;
    }

    /** What is missing is asked for, and again with each list that nobody asked for: an answer may have failed. */
    private static boolean isBarred(PermitState s, VmId vm, VmsListed listed, Out out) {
        Long from = s.endsFrom.putIfAbsent(vm, NO_BARRIER);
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

    static void barred(PermitState s, VmId vm, Out out) {
        if (s.endsFrom.getOrDefault(vm, 0L) == NO_BARRIER) {
            long question = s.nextId();
            s.endsFrom.put(vm, question);
            out.command(new LocalCommand.ListVms(question));
        }
    }

    /**
     * Libvirt says that nothing of the VM is left here. A claim whose start was allowed before that counts as seen: the
     * next complete list without the VM ends it. One that was allowed since is another start's.
     */
    static void released(PermitState s, VmReleased released, Out out) {
        if (s.local.life() == null || s.record().isEmpty()) {
            s.early.put(released.vm(), released); // an agent that has just begun; read again when it knows
            return;
        }
        s.releasedNs.merge(released.vm(), released.saidNs(), Math::max);
        if (s.admittedNs.getOrDefault(released.vm(), Long.MIN_VALUE) >= released.saidNs()) {
            return;
        }
        for (Permit permit : s.replica.ownRedeemed()) {
            // A gate's permit was not the claim of any start that this hook allowed.
            boolean used = permit.vm().equals(released.vm())
                    && permit.isHeldBy(s.self(), s.local.requireLife())
                    && permit.isClaim()
                    && takenNs(permit) < released.saidNs();
            if (used) {
                s.sightsFrom.remove(permit.id());
                s.seenRunning.add(permit.id());
                out.command(new LocalCommand.ListVms(s.nextId()));
            }
        }
    }

    /** A claim that an earlier agent had begun may be decided only after libvirt was done with its start. */
    private static boolean isReleased(PermitState s, Permit permit) {
        return permit.isClaim()
                && permit.isHeldBy(s.self(), s.local.requireLife())
                && takenNs(permit) < s.releasedNs.getOrDefault(permit.vm(), Long.MIN_VALUE);
    }

    /** When a claim was asked for, by its name: what an earlier agent allowed since is not ended by an older word. */
    private static long takenNs(Permit claim) {
        String tail = claim.requestId().substring(claim.requestId().lastIndexOf('-') + 1);
        return tail.matches("\\d{1,18}") ? Long.parseLong(tail) : Long.MAX_VALUE;
    }
}
