package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.DomainHandle;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.agent.vm.host.xml.BootXml;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.libvirt.Domain;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows and steers migrations over connections of its own, because the call that migrates occupies its thread. Any
 * thread. Unless a call says otherwise, it blocks without a limit while qemu does not answer, and is not repeated.
 */
public final class LibvirtMigrations {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtMigrations.class);
    private static final long OUTGOING_MIGRATION = 5;
    /** libvirt's check for an unsafe migration would wait for a hanging mount, and hold up each list of the domains. */
    private static final int CHECKED = (int) (LibvirtSession.LIVE | LibvirtSession.TLS | LibvirtSession.UNSAFE);

    private final Libvirt libvirt;

    public LibvirtMigrations(HostVms vms) {
        libvirt = new Libvirt(vms.uri());
    }

    /** Whether the guest is paused for the switch-over. False if libvirt does not tell within a second. */
    public boolean isSwitchingOver(VmId vm) {
        try {
            return libvirt.ask(client -> client.withHandle(vm, DomainHandle::status))
                    .filter(status -> status.isPaused(DomainStatus.BY_MIGRATION))
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    /** The statistics; of state {@code NONE} also if the VM has gone or has another kind of job. */
    public MigrationJob job(VmId vm) throws IOException {
        return libvirt.call(client -> client.withHandle(vm, LibvirtMigrations::job))
                .orElse(MigrationJob.of(MigrationJob.State.NONE));
    }

    private static MigrationJob job(DomainHandle domain) throws IOException {
        Map<String, Long> job = domain.id < 0 ? Map.of() : domain.jobStatistics();
        if (job.getOrDefault("operation", 0L) != OUTGOING_MIGRATION) {
            return MigrationJob.of(MigrationJob.State.NONE);
        }
        if (domain.status().state() == DomainStatus.State.SUSPENDED) {
            // The guest has fallen asleep meanwhile, and libvirt's own call would wait for the migration's end.
            domain.askMonitor("{\"execute\": \"system_wakeup\"}");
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

    public boolean isActive(VmId vm) throws IOException {
        return libvirt.call(client -> client.with(vm, domain -> domain.isActive() == 1))
                .orElse(false);
    }

    /** Why the hypervisor would not migrate the VM to any host. It looks at each image. Fails during another job. */
    public Optional<String> refusal(VmId vm) throws IOException {
        return libvirt.call(client -> {
            String live = client.with(vm, DomainReader::liveXml).orElseThrow(() -> new IOException("it has gone"));
            for (String file : BootXml.loadedFiles(live)) {
                if (Files.notExists(Path.of(file))) {
                    return Optional.of("it was started with " + file + ", which has been deleted; restart the VM");
                }
            }
            Snapshots.Names history =
                    client.with(vm, Snapshots::names).orElseThrow(() -> new IOException("it has gone"));
            boolean hasHistory =
                    !history.snapshots().isEmpty() || !history.checkpoints().isEmpty();
            return client.withHandle(vm, domain -> refusal(domain, hasHistory)).flatMap(why -> why);
        });
    }

    /** libvirt would only name the snapshots, which our migration takes away first. So qemu is asked for such a VM. */
    private static Optional<String> refusal(DomainHandle domain, boolean hasHistory) throws IOException {
        if (!domain.status().isSettled()
                || domain.awaitsMonitor()
                || !domain.jobStatistics().isEmpty()) {
            throw new IOException("it is busy");
        }
        if (!hasHistory) {
            try {
                return domain.migrationRefusal(CHECKED);
            } catch (UnsatisfiedLinkError e) {
                LOG.debug("this libvirt checks no migration beforehand: {}", e.getMessage());
            }
        }
        String answer = domain.askMonitor("{\"execute\": \"query-migrate\"}")
                .orElseThrow(() -> new IOException("qemu does not answer"));
        return Optional.ofNullable(new JsonObject(answer).getJsonObject("return"))
                .map(state -> state.getJsonArray("blocked-reasons"))
                .flatMap(reasons -> reasons.stream().findFirst())
                .map(String::valueOf);
    }

    public void allowPause(VmId vm, long pauseMs) throws IOException {
        libvirt.call(client -> client.change(vm, domain -> domain.migrateSetMaxDowntime(pauseMs)));
    }

    /** Returns before the migration has ended. */
    public void abort(VmId vm) throws IOException {
        libvirt.call(client -> client.with(vm, Domain::abortJob));
    }

    /** The memory that the VM's process has used so far. Does not ask libvirt. */
    public Optional<Long> usedMiB(String name) {
        return QemuUsage.of(name).map(QemuUsage::usedMiB);
    }
}
