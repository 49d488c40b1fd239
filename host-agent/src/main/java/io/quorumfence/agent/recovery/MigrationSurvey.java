package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.recovery.host.LinkSpeeds;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Comparator;
import java.util.List;

/** The thread that finds the speeds of this host's networks and the sizes of its VMs, for estimates of migrations. */
final class MigrationSurvey implements Runnable {
    private static final long LOOK_MS = 5_000;

    private final Host host;
    private final MigrationAccess access;
    private final List<PeerSettings.Door> doors;

    MigrationSurvey(Host host, MigrationAccess access, PeerSettings peers) {
        this.host = host;
        this.access = access;
        doors = peers.doors().values().stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    @Override
    public void run() {
        try {
            while (true) {
                List<MigrationReport.Link> links = doors.stream()
                        .map(door -> new MigrationReport.Link(
                                door.plane().value(),
                                LinkSpeeds.towards(door.address()).orElse(null),
                                null))
                        .toList();
                List<MigrationReport.Size> sizes = sizes();
                host.replica().run(core -> core.mover().surveyed(links, sizes));
                Thread.sleep(LOOK_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The process's size includes qemu's own memory, which is not sent. */
    private List<MigrationReport.Size> sizes() {
        List<VmEntry> vms = host.replica().call(core -> core.catalog().entries().wanted());
        return vms.stream()
                .filter(entry -> entry.at().host().equals(host.self()))
                .flatMap(entry -> access.usedMiB(entry.profile().name()).stream()
                        .map(used -> new MigrationReport.Size(
                                entry.vm(), Math.min(used, entry.profile().memoryMiB()))))
                .toList();
    }
}
