package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.quorum.Quorum;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lets one host at a time reset itself for its hanging disks. A host needs the turn from most members, itself
 * included, and a member gives it to another host only after a pause that is long enough for a failover. If VMs
 * hang on their new host too, the cause is not their host, and that member vetoes every further reset.
 */
final class Turns {
    private static final long PAUSE_NS = 60 * Reads.SECOND;
    private static final long VALID_NS = 5 * Reads.SECOND;
    private static final long ROUND_NS = 2 * Reads.SECOND;

    /** A VM that has run for so long since its host's reset has proven that the reset helped. */
    private static final long PROBATION_NS = 3_600 * Reads.SECOND;

    private final DiskSettings settings;
    private final TreeMap<HostId, Long> askedNs = new TreeMap<>();
    /** When this host sent the last question that each member has answered with yes. */
    private final Map<HostId, Long> receivedNs = new HashMap<>();

    /** The VMs of the hosts that have asked for the turn, and when that was or they last hung here. */
    private final Map<VmId, Long> movedNs = new HashMap<>();

    private long hungAgainNs = Timing.NEVER;
    private long vetoedNs = Timing.NEVER;
    private Optional<HostId> holder = Optional.empty();
    private long givenNs = Timing.NEVER;
    private long roundNs = Timing.NEVER;

    Turns(DiskSettings settings) {
        this.settings = settings;
    }

    /** An earlier agent process may have given the turn to any host. */
    void begin(long nowNs) {
        givenNs = givenNs == Timing.NEVER ? nowNs : givenNs;
    }

    /** @param vms those that other hosts have just asked this one to take */
    DiskCalls.Turn answer(HostId asker, Collection<VmId> vms, long nowNs) {
        boolean vetoes = nowNs - hungAgainNs <= VALID_NS;
        movedNs.values().removeIf(sinceNs -> nowNs - sinceNs > PROBATION_NS);
        vms.forEach(vm -> movedNs.put(vm, nowNs));
        return new DiskCalls.Turn(!vetoes && give(asker, nowNs), vetoes);
    }

    boolean hasComeFromReset(VmId vm, long nowNs) {
        return nowNs - movedNs.getOrDefault(vm, Timing.NEVER) <= PROBATION_NS;
    }

    /** The VM has lost a disk on this host. */
    void hangs(VmId vm, long nowNs) {
        if (hasComeFromReset(vm, nowNs)) {
            movedNs.put(vm, nowNs);
            hungAgainNs = nowNs;
        }
    }

    boolean isVetoed(long nowNs) {
        return nowNs - vetoedNs <= VALID_NS;
    }

    /** Of several hosts that ask, all members prefer the first by name, so that their answers do not stay split. */
    private boolean give(HostId asker, long nowNs) {
        begin(nowNs);
        askedNs.values().removeIf(sinceNs -> nowNs - sinceNs > VALID_NS);
        askedNs.put(asker, nowNs);
        boolean isFree = holder.equals(Optional.of(asker)) || nowNs - givenNs >= PAUSE_NS;
        if (!isFree || !askedNs.firstKey().equals(asker)) {
            return false;
        }
        holder = Optional.of(asker);
        givenNs = nowNs;
        return true;
    }

    void received(DiskInput.TurnAnswered answer, long nowNs) {
        if (answer.turn().given()) {
            receivedNs.merge(answer.peer(), answer.askedNs(), Math::max);
        }
        vetoedNs = Boolean.TRUE.equals(answer.turn().vetoed()) ? nowNs : vetoedNs;
    }

    /** Asks for the turn, and returns whether this host has it. */
    boolean take(long nowNs, List<DiskCommand> out) {
        if (nowNs - roundNs >= ROUND_NS) {
            roundNs = nowNs;
            settings.peers().forEach(peer -> out.add(new DiskCommand.AskTurn(peer, nowNs)));
            if (give(settings.self(), nowNs)) {
                receivedNs.put(settings.self(), nowNs);
            }
        }
        long members = receivedNs.values().stream()
                .filter(sentNs -> nowNs - sentNs <= VALID_NS)
                .count();
        return !isVetoed(nowNs) && members >= Quorum.majority(settings.peers().size() + 1);
    }
}
