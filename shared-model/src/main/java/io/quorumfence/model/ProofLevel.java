package io.quorumfence.model;

/** Whether a proof covers only a host's VMs, or also its agent, which could still acknowledge peers (rule 1). */
public enum ProofLevel {
    /** No protected VM of the incarnation can write any more; releases VMs only. */
    VMS_GONE,
    /** Nothing of the incarnation runs; the host no longer counts in majorities either. */
    HOST_GONE
}
