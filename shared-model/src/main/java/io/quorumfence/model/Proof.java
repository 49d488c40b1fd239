package io.quorumfence.model;

/**
 * How a fence claim was proven. Once the cell record has it, the suspect's VMs may get permits to start elsewhere. The
 * evidence is one line for people, redacted, at most 200 characters.
 */
public record Proof(FencingMethod rung, ProofLevel level, String evidence) {
    public static final int EVIDENCE_MAX = 200;

    public Proof {
        if (evidence.length() > EVIDENCE_MAX) {
            evidence = evidence.substring(0, EVIDENCE_MAX);
        }
    }
}
