package io.quorumfence.coordinator.recovery.core.maintenance;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.MigrationTimes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.MigrationReport.Transfer;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Optional;

/**
 * Decides whether a migration may begin beside those that use the same link. A second migration keeps the link busy
 * while the first one is set up or ends. But it halves the first one's rate, and a busy guest needs the whole rate to
 * converge. So long migrations share a link only while they send their memory for the first time.
 */
final class LinkSharing {
    /** A migration of this length is too short to keep another from converging. */
    private static final long SHORT_MS = 10_000;

    /** A guest is busy if it changes its memory at more than this fraction of the migration's rate. */
    private static final int BUSY_FRACTION = 10;

    private LinkSharing() {}

    /** Why the VM waits. An agent that does not supervise its migrations reports too little for this rule. */
    static Optional<String> objection(Pass pass, VmEntry entry, HostId destination) {
        HostId source = entry.at().host();
        return pass.migrating()
                .filter(other ->
                        other.at().host().equals(source) || destination.equals(pass.migrations.get(other.vm())))
                .filter(other -> pass.times.report(other.at().host()).isPresent())
                .filter(other -> !mayJoin(pass.times, entry, other))
                .findFirst()
                .map(other -> "VM " + other.profile().name() + " is migrating, and needs the whole link");
    }

    static boolean hasLongMigration(Pass pass, HostId source) {
        return pass.migratingFrom(source).stream().anyMatch(entry -> pass.times.totalMs(entry) > SHORT_MS);
    }

    private static boolean mayJoin(MigrationTimes times, VmEntry entry, VmEntry other) {
        if (times.transfer(other).filter(LinkSharing::isBusy).isPresent()) {
            return false;
        }
        return times.totalMs(entry) <= SHORT_MS
                || times.totalMs(other) <= SHORT_MS
                || 2 * times.sizeBytes(entry) <= times.leftBytes(other);
    }

    private static boolean isBusy(Transfer transfer) {
        return transfer.throttlePercent() > 0
                || transfer.dirtyBytesPerSecond() * BUSY_FRACTION > transfer.bytesPerSecond();
    }
}
