package io.quorumfence.bench.peers;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.AgentFiles;
import io.quorumfence.lab.ground.Ceph;
import io.quorumfence.lab.ground.LabPlan;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A system whose VM disks are RBD images with Ceph's default features. Quorumfence has its blocklist guard.
 *
 * @param onHosts Ceph runs on the hosts, and holds the only quorum storage
 */
record OnCeph(HaSystem system, boolean onHosts) implements HaSystem {
    @Override
    public LabPlan plan() {
        LabPlan plain = system.plan();
        Set<LabPlan.Option> options = EnumSet.of(LabPlan.Option.RBD_DISKS, LabPlan.Option.RBD_LOCKS);
        if (onHosts) {
            options.add(LabPlan.Option.CEPH_ON_HOSTS);
        }
        return new LabPlan(
                plain.id(),
                plain.hostCount(),
                onHosts ? List.of(new LabPlan.Storage("s1", LabPlan.Storage.Kind.RADOS)) : plain.storages(),
                plain.profile(),
                AgentFiles.merge(plain.settings(), Map.of("cephBlocklist", Ceph.guard(plain.hosts()))),
                plain.hostSettings(),
                plain.coordinators(),
                plain.vms(),
                plain.watchdogAction(),
                plain.bootDelay(),
                plain.agents(),
                0,
                plain.recovery(),
                options);
    }

    @Override
    public void start(LiveCell cell) {
        system.start(cell);
    }

    @Override
    public boolean isReady(LiveCell cell) {
        return system.isReady(cell);
    }
}
