package io.quorumfence.wire.api;

import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;

/** The fields that a permit has both in a response and in the status. */
public interface PermitFields {
    long id();

    String requestId();

    VmId vm();

    HostId lastHost();

    HostId destination();

    long destinationCounter();

    PermitStage stage();

    String rung();
}
