package io.quorumfence.record;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;

/** The evidence that a VM is absent from its last host, without which no permit is granted (I2). */
public sealed interface PermitBasis {

    /** The last host's own word about this VM, given behind its start barrier, in its present incarnation. */
    record HostSays(HostId host, Incarnation life, FencingMethod rung) implements PermitBasis {}

    /** A proven claim on the last host's newest incarnation. */
    record ProvenClaim(FenceToken token) implements PermitBasis {}
}
