package io.quorumfence.agent.vm.core.shutdown;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ShutdownProof;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Decides whether a shutdown of the cell binds this host, which may have missed the order (CellOff.tla). The proofs of
 * the hosts that obeyed name the order. It is over once one of those hosts has booted, or an operator has cancelled it.
 */
public final class ShutdownBinding {
    /**
     * What the host's disk keeps. The record cannot tell that an order is over: a host may have powered off without a
     * proof, and the proof of one that stays dead outlasts all others.
     *
     * @param over the revision of the latest order that binds nobody any more
     * @param obeyed that of the order for which the host powers off; 0 for none
     * @param bootId the boot that has written this
     */
    public record Memory(long over, long obeyed, UUID bootId) {}

    private final StopCalls.Boot self;
    private final Set<VmId> retried = new TreeSet<>();
    private long over;
    private long obeyed;
    private boolean hasReturned;

    ShutdownBinding(StopCalls.Boot self) {
        this.self = self;
    }

    public Memory memory() {
        return new Memory(over, obeyed, self.bootId());
    }

    public void recall(Memory saved) {
        hasReturned = saved.obeyed > 0 && !saved.bootId.equals(self.bootId());
        end(Math.max(saved.over, hasReturned ? saved.obeyed : 0));
    }

    void end(long revision) {
        if (revision > over) {
            over = revision;
            retried.clear();
        }
    }

    public void powersOffFor(long revision) {
        obeyed = revision;
    }

    /** Takes what the record says, and returns whether an order binds this host. */
    public boolean observe(Scan.Cell cell) {
        long newest = 0;
        for (Claim claim : cell.record().map(CellRecord::claims).orElse(List.of())) {
            long order = claim.proof()
                    .map(proof -> ShutdownProof.cellOrder(proof.evidence()))
                    .orElse(0L);
            newest = Math.max(newest, order);
            // A repeated command gives one shutdown several revisions, so this host's own return ends all of them.
            if (hasReturned
                    || !cell.hasJoined(claim.suspect(), claim.incarnation().bootId())) {
                end(order);
            }
        }
        hasReturned &= !cell.hasJoined(self.host(), self.bootId());
        return newest > over;
    }

    public void retry(List<VmId> vms, Scan.Cell cell) {
        if (observe(cell)) {
            retried.addAll(vms);
        }
    }

    List<VmId> retried() {
        return List.copyOf(retried);
    }
}
