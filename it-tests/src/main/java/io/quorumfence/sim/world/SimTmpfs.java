package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What agents of one kernel boot leave to each other, to the start hook and to a sibling's shell. */
public final class SimTmpfs {
    public @Nullable Incarnation incarnation;

    public boolean joined;

    /** The same as it lies there: an older one where there was no room. */
    @Nullable
    Incarnation kept;

    boolean isKeptJoined;

    @Nullable
    CellRecord record;

    /** The newest record that an agent of this boot has applied, whether or not it is stored yet. */
    @Nullable
    CellRecord applied;

    /** What this boot's life has promised. */
    @Nullable
    CellConfig terms;

    public List<Promise> promises = List.of();
    public final Set<VmId> barriers = new HashSet<>();
    /** Systemd is shutting the host down. */
    public boolean isShuttingDown;
    /** The unit of shutdown-host.sh runs, and has masked the agent's. */
    boolean isShutDownBySsh;

    /** Writes of records, incarnations and barriers fail. */
    public boolean isFull;
    /** VMs admitted by a redeemed permit, with the incarnation that redeemed it. */
    private final Map<VmId, Long> admitted = new HashMap<>();

    /** Libvirt asks nobody here, as where hook.mode is off: who was told yes starts his VM, whatever has come since. */
    public boolean isUnhooked;

    /** A shell that is sent under an older claim does nothing here. */
    long spentBelow;

    long latched;
    long cleared;
    public long leaseEndNs = BootFacts.UNKNOWN_NS;
    /** A sibling's shell put its barrier on this incarnation, for this claim. */
    private long fencedIncarnation;

    private @Nullable FenceToken fencedFor;

    private final Set<VmId> found = new HashSet<>();
    private @Nullable FenceToken foundFor;
    /** When libvirt was done with a VM, as the hook has noted it. */
    public final Map<VmId, Long> released = new java.util.TreeMap<>();

    /** What an agent goes on with that begins: the keeper's page may know of a later incarnation than the file. */
    void find(UUID bootId, long joinedByKeeper) {
        boolean knowsBetter = kept != null && joinedByKeeper >= kept.counter();
        incarnation = knowsBetter ? new Incarnation(joinedByKeeper, bootId) : kept;
        joined = knowsBetter || isKeptJoined;
    }

    void fence(long counter, FenceToken token) {
        fencedIncarnation = counter;
        fencedFor = token;
    }

    /** Which VMs of those that the shells of one claim have found are gone: an earlier answer may be lost. */
    Set<VmId> goneUnder(FenceToken token, Set<VmId> nowFound, Set<VmId> alive) {
        if (!token.equals(foundFor)) {
            found.clear();
        }
        foundFor = token;
        found.addAll(nowFound);
        Set<VmId> gone = new HashSet<>(found);
        gone.removeAll(alive);
        return gone;
    }

    /** The barrier of a claim that was withdrawn or abandoned is void. */
    void keep(CellRecord applied) {
        record = applied;
        boolean spent = fencedFor != null
                && applied.claim(fencedFor)
                        .filter(claim -> claim.stage() == ClaimStage.WITHDRAWN || claim.stage() == ClaimStage.ABANDONED)
                        .isPresent();
        if (spent) {
            fencedIncarnation = 0;
        }
    }

    public void admit(VmId vm) {
        barriers.remove(vm);
        if (incarnation != null) {
            admitted.put(vm, incarnation.counter());
        }
    }

    void bar(VmId vm) {
        barriers.add(vm);
        admitted.remove(vm);
    }

    /** What an enforcing host's hook looks at after the agent's yes: a sibling's shell may have come meanwhile. */
    boolean isShut(long latchedByKeeper) {
        return incarnation == null
                || Math.max(latched, latchedByKeeper) >= incarnation.counter()
                || fencedIncarnation >= incarnation.counter();
    }

    /** The start hook, the last thing before the exec: files and shared memory only, no agent is asked. */
    boolean admits(VmId vm, long latchedByKeeper) {
        if (isUnhooked) {
            return admitted.remove(vm) != null;
        }
        if (incarnation == null || !joined || barriers.contains(vm)) {
            return false;
        }
        long counter = incarnation.counter();
        boolean ended = Math.max(latched, latchedByKeeper) >= counter || fencedIncarnation >= counter;
        return !ended && admitted.getOrDefault(vm, 0L) == counter;
    }

    boolean isLatched(long latchedByKeeper) {
        return incarnation == null || Math.max(latched, latchedByKeeper) >= incarnation.counter();
    }

    boolean ignores(VmId vm) {
        return (applied != null && applied.ignores(vm)) || (record != null && record.ignores(vm));
    }
}
