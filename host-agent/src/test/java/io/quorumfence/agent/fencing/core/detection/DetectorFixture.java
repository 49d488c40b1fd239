package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import java.util.UUID;

/** Makes a host a suspect without a silence. */
public final class DetectorFixture {
    private DetectorFixture() {}

    public static void suspect(FailureDetector detector, HostId host, long nowNs) {
        detector.suspect(new HostEntry(host, new Incarnation(1, new UUID(2, 2)), false), nowNs, new Out());
    }
}
