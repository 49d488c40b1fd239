package io.quorumfence.agent.core.disk;

import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.disk.LostStorages.Loss;
import io.quorumfence.agent.core.disk.LostStorages.Watched;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.time.Duration;
import java.util.List;

/** Alerts about VMs whose storage is lost. */
final class StorageLossAlerts {
    private StorageLossAlerts() {}

    static void alerts(DiskState s, List<StandingAlert> alerts) {
        for (Watched watched : s.lost.watched) {
            StorageId id = watched.spec().id();
            Loss loss = s.lost.losses.get(id);
            if (loss != null && !loss.verdict.isEmpty()) {
                alerts.add(alert(s, watched, loss.vms, loss.verdict));
            }
            List<VmId> gone = StorageLossRules.endedOf(s, id, true);
            List<VmId> left = StorageLossRules.endedOf(s, id, false);
            if (!gone.isEmpty()) {
                alerts.add(alert(s, watched, gone, "ended here; start them on a host that has it"));
            }
            if (!left.isEmpty()) {
                alerts.add(alert(
                        s, watched, left, "killed and still there: they end when the kernel gives their I/O back"));
            }
        }
    }

    private static StandingAlert alert(DiskState s, Watched watched, List<VmId> vms, String what) {
        return new StandingAlert(
                "vms-without-storage",
                "storage " + watched.spec().id() + " has not answered host " + s.self() + " for more than "
                        + DurationText.of(Duration.ofNanos(watched.lostNs())) + ", and VMs " + vms
                        + " have disks there; " + what);
    }
}
