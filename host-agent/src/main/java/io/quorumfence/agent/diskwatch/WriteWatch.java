package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.PendingWrites;
import io.quorumfence.agent.diskwatch.core.PendingWrites.Disk;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link PendingWrites} against libvirt. Thread-safe; only its own threads wait for qemu. */
final class WriteWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteWatch.class);

    /** Each call that waits for a hung qemu holds one of libvirtd's 20 workers. */
    private static final int VMS_AT_ONCE = 3;

    private final PendingWrites core = new PendingWrites();
    private final ExecutorService threads = Threads.queueing("vm-writes", VMS_AT_ONCE);
    private final Set<VmId> busy = ConcurrentHashMap.newKeySet();
    private final GuestWrites guests;
    private final LongSupplier nowNs;

    WriteWatch(String uri, LongSupplier nowNs) {
        guests = new GuestWrites(uri);
        this.nowNs = nowNs;
    }

    synchronized void take(DiskInput input) {
        if (input instanceof DiskInput.Listed listed) {
            core.listed(listed.vms(), nowNs.getAsLong());
        } else if (input instanceof DiskInput.GuestError error) {
            core.failed(error.vm(), error.target());
        }
    }

    synchronized void submitted(VmId vm, String target) {
        core.submitted(vm, target, nowNs.getAsLong());
    }

    synchronized void reconnected() {
        core.reconnected();
    }

    synchronized Set<VmId> awaitingWrite() {
        return core.awaitingWrite(nowNs.getAsLong());
    }

    synchronized void doubt(Set<VmId> vms) {
        core.doubt(vms);
    }

    synchronized DiskInput.Writes summary() {
        return core.summary();
    }

    /** Begins the looks that are due, and returns the alerts that stand. */
    synchronized List<DiskAlert> tick(Function<Disk, Optional<GuestWrites.Device>> devices) {
        core.due(nowNs.getAsLong()).stream()
                .collect(Collectors.groupingBy(Disk::vm))
                .forEach((vm, disks) -> {
                    if (busy.add(vm)) {
                        threads.execute(() -> {
                            try {
                                disks.forEach(disk -> devices.apply(disk).ifPresent(device -> look(disk, device)));
                            } finally {
                                busy.remove(vm);
                            }
                        });
                    }
                });
        return core.alerts();
    }

    private void look(Disk disk, GuestWrites.Device device) {
        try {
            long completed = guests.completed(device);
            PendingWrites.Step step = counted(disk, completed);
            if (step == PendingWrites.Step.ARM && device.mayArm()) {
                arm(disk, device);
            } else if (step == PendingWrites.Step.ASK_QUEUES) {
                queued(disk, guests.busyQueues(device));
            }
        } catch (IOException e) {
            LOG.debug("Cannot look at a disk's writes. vm={} cause={}", disk.vm(), e.getMessage());
        }
    }

    private void arm(Disk disk, GuestWrites.Device device) {
        armed(disk, true);
        if (!guests.reportNextWrite(device)) {
            armed(disk, false);
        }
    }

    private synchronized PendingWrites.Step counted(Disk disk, long completed) {
        return core.counted(disk, completed, nowNs.getAsLong());
    }

    private synchronized void armed(Disk disk, boolean isArmed) {
        core.armed(disk, isArmed);
    }

    private synchronized void queued(Disk disk, Optional<Set<String>> queues) {
        core.queued(disk, queues, nowNs.getAsLong());
    }

    @Override
    public void close() {
        threads.shutdownNow();
        guests.close();
    }
}
