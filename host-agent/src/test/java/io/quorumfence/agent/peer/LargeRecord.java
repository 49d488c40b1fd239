package io.quorumfence.agent.peer;

import io.quorumfence.model.CellId;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** A record of hosts h1 to h3 with many VMs. */
final class LargeRecord {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final HostId H3 = new HostId("h3");
    private static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 2));

    private LargeRecord() {}

    static CellRecord of(int vms) {
        CellRecord first = CellRecord.first(new CellId("c1"), List.of(H1, H2, H3), List.of(new StorageId("s1")));
        List<Permit> permits = IntStream.range(0, vms)
                .mapToObj(i -> new Permit(
                        i,
                        Permit.START_CLAIM + "4-123456789012345",
                        new VmId(new UUID(1, i)),
                        H1,
                        H1,
                        INCARNATION,
                        PermitStage.REDEEMED,
                        FencingMethod.HOST_SAYS,
                        Optional.empty(),
                        0))
                .toList();
        return new CellRecord(
                first.cell(),
                17,
                1,
                first.members(),
                first.storages(),
                first.goneHistory(),
                Map.of(),
                List.of(),
                permits,
                vms);
    }
}
