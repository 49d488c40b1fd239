package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.HostId;
import java.util.List;

/**
 * How a slow storage's worker makes way for a failover, from a fence device's first "off" until the permits are
 * decided. Each beat in between would cost that failover a round. The peers renew the lease meanwhile.
 */
enum FailoverHaste {
    /** Beats keep their share of the worker. */
    NONE,
    /** The record goes first, and then reads of the beats, which show the silence sooner than own beats do. */
    READ_BEATS,
    /** The worker does nothing but the record's rounds, the next of which is about to be asked for. */
    STAY_FREE;

    /** From the suspicion to the proof: a peer's last read or the second status, and both phases. */
    private static final int PROOF_ROUNDS = 4;
    /** From the proof until the last phase of the permits has begun. */
    private static final int PERMIT_ROUNDS = 2;

    static FailoverHaste of(AgentState s, WorkerState worker, long nowNs) {
        if (!worker.mayMakeWay(nowNs) || !s.lease.isRenewedByPeers(nowNs)) {
            return NONE;
        }
        List<HostId> off = s.fencing.aboutToBeProven(nowNs);
        if (off.stream().anyMatch(host -> s.detector.isNearlySuspected(host, nowNs))) {
            return READ_BEATS;
        }
        long roundNs = worker.slowRoundNs();
        boolean awaitsProof = off.stream()
                .map(s.detector::suspectedSinceNs)
                .anyMatch(sinceNs -> sinceNs != null && nowNs - sinceNs < PROOF_ROUNDS * roundNs);
        boolean awaitsPermits = s.peers.hosts().stream()
                .map(s.replica::goneSeen)
                .anyMatch(gone -> gone != null && nowNs - gone.sinceNs() < PERMIT_ROUNDS * roundNs);
        return awaitsProof || awaitsPermits ? STAY_FREE : NONE;
    }
}
