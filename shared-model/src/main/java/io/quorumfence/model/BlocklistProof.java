package io.quorumfence.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The proof that a host's VMs cannot write because Ceph rejects them, ahead of its watchdog deadline (rule 28).
 * Released agents reject a record with an unknown fencing method, so it is stored as a proof by time with this
 * evidence. The text is a stored format.
 */
public final class BlocklistProof {
    private static final String HEAD = "Ceph's blocklist rejects the host; its watchdog deadline passes within ";
    private static final Pattern EVIDENCE = Pattern.compile(Pattern.quote(HEAD) + "(\\d{1,9}) s");
    private static final long SECOND_NS = 1_000_000_000;

    private BlocklistProof() {}

    /** @param deadlineInNs the longest time, on any host's clock, until the watchdog has ended the host's VMs */
    public static Proof of(long deadlineInNs) {
        return new Proof(FencingMethod.TIME, ProofLevel.VMS_GONE, HEAD + (deadlineInNs / SECOND_NS + 1) + " s");
    }

    public static boolean isIn(String evidence) {
        return EVIDENCE.matcher(evidence).matches();
    }

    /** For how long after this proof the old VMs may still write outside Ceph; 0 for every other proof. */
    public static long writesElsewhereNs(Proof proof) {
        Matcher found = EVIDENCE.matcher(proof.evidence());
        return found.matches() ? Long.parseLong(found.group(1)) * SECOND_NS : 0;
    }
}
