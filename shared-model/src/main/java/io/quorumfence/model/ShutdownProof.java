package io.quorumfence.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host's word that it was shut down. The evidence names the order if that was a shutdown of the cell, because agents
 * of every release keep that text, and would refuse a record with a new field. No fencing decision reads it.
 */
public final class ShutdownProof {
    private static final String WITH_CELL = " was shut down with the cell, order ";
    private static final Pattern ORDER = Pattern.compile("\\S+" + WITH_CELL + "([0-9]{1,18})");

    private ShutdownProof() {}

    public static Proof of(HostId host, Optional<Long> cellOrder) {
        String how = cellOrder.map(order -> WITH_CELL + order).orElse(" was shut down without a VM");
        return new Proof(FencingMethod.HOST_SAYS, ProofLevel.VMS_GONE, host + how);
    }

    /** The revision of the order that a proof's evidence names; 0 for none. */
    public static long cellOrder(String evidence) {
        Matcher found = ORDER.matcher(evidence);
        return found.matches() ? Long.parseLong(found.group(1)) : 0;
    }
}
