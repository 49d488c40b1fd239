package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import java.util.UUID;

/** The reason that the gate gives an agent for a permit: why the VM cannot be running on its last host. */
public sealed interface Basis {

    /** The last host's own word, in this incarnation of it. */
    record HostWord(HostId host, long counter, UUID bootId, FencingMethod rung) implements Basis {}

    /** A claim that the record shows proven. */
    record Proven(FenceToken token) implements Basis {}
}
