package io.quorumfence.agent.storage;

import io.quorumfence.model.CellId;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/** The record of the test cell as VMs start and end, one version for each call. */
final class BusyRecord {
    private final Random random;
    private final CellRecord first;
    private final List<Permit> permits = new ArrayList<>();
    private long version = 1;
    private long nextNumber = 1;

    BusyRecord(long seed, StorageId... storages) {
        random = new Random(seed);
        first = CellRecord.first(
                new CellId("lab1"), List.of(StorageBench.H1, StorageBench.H2, StorageBench.H3), List.of(storages));
    }

    int vms() {
        return permits.size();
    }

    CellRecord next(int starts, int ends) {
        for (int i = 0; i < ends && !permits.isEmpty(); i++) {
            permits.remove(random.nextInt(permits.size()));
        }
        for (int i = 0; i < starts; i++) {
            HostId host = first.members().get(random.nextInt(3));
            permits.add(new Permit(
                    nextNumber++,
                    Permit.START_CLAIM + "1-" + (random.nextLong() >>> 14),
                    new VmId(new UUID(random.nextLong(), random.nextLong())),
                    host,
                    host,
                    new Incarnation(1, new UUID(7, host.hashCode())),
                    PermitStage.REDEEMED,
                    FencingMethod.HOST_SAYS,
                    Optional.empty(),
                    0));
        }
        return new CellRecord(
                first.cell(),
                ++version,
                1,
                first.members(),
                first.storages(),
                first.goneHistory(),
                Map.of(),
                List.of(),
                permits,
                nextNumber);
    }

    /** A block that knows one new version and has accepted the next. */
    BallotBlock accepted(int starts, int ends) {
        Ballot ballot = new Ballot(1, 0);
        return new BallotBlock(next(starts, ends), ballot, ballot, Optional.of(next(1, 0)));
    }
}
