package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.HostId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of {@link DiskCore}.
 *
 * @param lostAfter for disks that no storage entry covers; empty if no VM is ever stopped
 * @param resetsHost whether the host resets itself for a VM that has hung for that long
 */
public record DiskSettings(CellConfig cell, Optional<Duration> lostAfter, boolean resetsHost) {

    HostId self() {
        return cell.host();
    }

    List<HostId> peers() {
        return cell.members().stream()
                .filter(member -> !member.removed())
                .map(Member::host)
                .filter(host -> !host.equals(self()))
                .toList();
    }

    long lostAfterNs(DiskSource source) {
        return storagesOf(source)
                .flatMap(storage -> storage.care().lostAfter().stream())
                .max(Duration::compareTo)
                .or(this::lostAfter)
                .orElseThrow()
                .toNanos();
    }

    boolean isInMaintenance(DiskSource source) {
        return storagesOf(source).anyMatch(storage -> storage.care().maintenance());
    }

    private Stream<StorageSpec> storagesOf(DiskSource source) {
        return cell.storages().stream().filter(storage -> storage.holds(source.name()));
    }
}
