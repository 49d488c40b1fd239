package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.host.DomainHandle;
import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.libvirt.Domain;

/** Follows and steers migrations over connections of its own, because the call that migrates occupies its thread. */
public final class LibvirtMigrations implements MigrationAccess {
    private static final long OUTGOING_MIGRATION = 5;

    private final String uri;
    private final Libvirt libvirt;

    public LibvirtMigrations(String uri) {
        this.uri = uri;
        libvirt = new Libvirt(uri);
    }

    @Override
    public boolean isSwitchingOver(VmId vm) {
        try {
            return libvirt.ask(client -> client.withHandle(vm, DomainHandle::status))
                    .filter(status -> status.isPaused(DomainStatus.BY_MIGRATION))
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public MigrationJob job(VmId vm) throws IOException {
        return libvirt.call(client -> client.withHandle(vm, LibvirtMigrations::job))
                .orElse(MigrationJob.of(MigrationJob.State.NONE));
    }

    private static MigrationJob job(DomainHandle domain) throws IOException {
        Map<String, Long> job = domain.id < 0 ? Map.of() : domain.jobStatistics();
        if (job.getOrDefault("operation", 0L) != OUTGOING_MIGRATION) {
            return MigrationJob.of(MigrationJob.State.NONE);
        }
        long totalBytes = job.getOrDefault("memory_total", 0L);
        return new MigrationJob(
                MigrationJob.State.COPYING,
                totalBytes,
                job.getOrDefault("memory_remaining", 0L),
                job.getOrDefault("memory_processed", 0L),
                job.getOrDefault("memory_dirty_rate", 0L) * job.getOrDefault("memory_page_size", 4096L),
                job.getOrDefault("memory_iteration", 0L),
                job.getOrDefault("auto_converge_throttle", 0L).intValue(),
                totalBytes == 0 ? 0 : domain.maxDowntimeMs(),
                job.getOrDefault("time_elapsed", 0L));
    }

    @Override
    public boolean isActive(VmId vm) throws IOException {
        return libvirt.call(client -> client.with(vm, domain -> domain.isActive() == 1))
                .orElse(false);
    }

    @Override
    public void allowPause(VmId vm, long pauseMs) throws IOException {
        libvirt.call(client -> client.with(vm, domain -> {
            domain.migrateSetMaxDowntime(pauseMs);
            return domain;
        }));
    }

    @Override
    public void abort(VmId vm) throws IOException {
        libvirt.call(client -> client.with(vm, Domain::abortJob));
    }

    @Override
    public Optional<Long> usedMiB(String name) {
        return QemuProcess.of(name).map(QemuProcess::usedMiB);
    }

    @Override
    public String uri() {
        return uri;
    }
}
