package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.HostVms;
import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.host.disk.LibRbd;
import io.quorumfence.agent.probe.libvirt.DiskConnection;
import io.quorumfence.agent.probe.libvirt.GuestWrites;
import io.quorumfence.agent.vmdisk.core.DiskInput;
import io.quorumfence.agent.vmdisk.core.PendingWrites;
import io.quorumfence.agent.vmdisk.core.RunningVm;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that derives the VMs' disks from {@link HostVms}, and passes on their I/O errors. */
final class LibvirtGuests implements Runnable, DiskConnection.Events {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtGuests.class);
    /** A failing disk raises an event for each request. */
    private static final long PAUSE_MS = 1_000;

    private static final long IDLE_S = 30;

    private record Device(VmId vm, String alias) {}

    private record Known(DomainDisks disks, Map<String, Optional<String>> volumes, long readNs) {}

    private final HostVms vms;
    private final DiskConnection connection;
    private final LongSupplier nowNs;
    private final DiskTrouble trouble;
    private final Consumer<DiskInput> sink;
    private final WriteWatch writes;
    private final Semaphore events = new Semaphore(0);
    /** Whether the latest error was for lack of space. */
    private final Map<Device, Boolean> errors = new ConcurrentHashMap<>();

    private final Map<VmId, Known> known = new ConcurrentHashMap<>();
    private String lastTrouble = "";

    LibvirtGuests(DiskWatch.Spec spec, DiskTrouble trouble, Consumer<DiskInput> sink, WriteWatch writes) {
        this.writes = writes;
        connection = new DiskConnection(spec.uri(), spec.vms(), this);
        vms = spec.vms();
        nowNs = spec.nowNs();
        this.trouble = trouble;
        this.sink = sink;
    }

    @Override
    public void ioError(VmId vm, String alias, boolean isFull) {
        errors.put(new Device(vm, alias), isFull);
        if (targetOf(new Device(vm, alias)).isEmpty()) {
            vms.invalidate(vm);
        }
        changed();
    }

    @Override
    public void writeBegun(VmId vm, String target) {
        writes.submitted(vm, target);
    }

    @Override
    public void connected() {
        writes.reconnected();
    }

    /** Any thread. */
    Optional<GuestWrites.Device> device(PendingWrites.Disk disk) {
        return Optional.ofNullable(known.get(disk.vm()))
                .map(vm -> vm.disks().devices().get(disk.target()));
    }

    @Override
    public void changed() {
        events.release();
    }

    @Override
    public void run() {
        try (connection) {
            while (true) {
                look();
                Thread.sleep(PAUSE_MS);
                awaitReason();
            }
        } catch (InterruptedException | IOException e) {
            LOG.debug("The disk watch no longer lists the VMs.");
        }
    }

    /** Waits for an event, a VM in trouble or a lost connection. */
    private void awaitReason() throws InterruptedException {
        for (int second = 0; second < IDLE_S && !events.tryAcquire(1, TimeUnit.SECONDS); second++) {
            if (!lastTrouble.isEmpty() || !connection.isAlive() || trouble.affectsHost()) {
                break;
            }
        }
        events.drainPermits();
    }

    private void look() {
        try {
            list();
            lastTrouble = "";
        } catch (IOException | RuntimeException e) {
            if (!Causes.of(e).equals(lastTrouble)) {
                lastTrouble = Causes.of(e);
                LOG.warn("The disk watch cannot list the VMs, and tries again. cause={}", e.getMessage());
            }
        }
    }

    private void list() throws IOException {
        long begunNs = nowNs.getAsLong();
        Set<Device> unknown = new HashSet<>(errors.keySet());
        unknown.removeIf(device -> targetOf(device).isPresent());
        Map<VmId, HostVms.Vm> active = new HashMap<>(vms.look().vms());
        active.values().removeIf(vm -> !vm.isActive());
        known.keySet().retainAll(active.keySet());
        Identities ids = Identities.read();
        List<RunningVm> listed = new ArrayList<>();
        for (HostVms.Vm now : active.values()) {
            VmId vm = now.status().vm();
            Optional<Known> found = Optional.ofNullable(known.get(vm))
                    .filter(old -> old.disks().vm().run() == now.status().id());
            boolean isCurrent = found.filter(old ->
                            old.readNs() == now.readNs() && !old.volumes().containsValue(Optional.empty()))
                    .isPresent();
            if (!isCurrent && !now.xml().isEmpty()) {
                found = Optional.of(describe(ids, now, found));
            }
            found.ifPresent(one -> {
                known.put(vm, one);
                listed.add(one.disks().vm().paused(pause(now.status())));
            });
        }
        sink.accept(new DiskInput.Listed(listed, begunNs));
        passErrors();
        // Such as those of a CD, or of a VM that has ended.
        errors.keySet().removeAll(unknown);
    }

    /** What was found out about an image stays, because a host that has lost it can no longer tell. */
    private Known describe(Identities ids, HostVms.Vm now, Optional<Known> old) throws IOException {
        Map<String, Optional<String>> volumes =
                new HashMap<>(old.map(Known::volumes).orElse(Map.of()));
        volumes.values().removeIf(Optional::isEmpty);
        DomainDisks.Host host = new DomainDisks.Host(
                (pool, volume) ->
                        volumes.computeIfAbsent(pool + "/" + volume, key -> connection.volumePath(pool, volume)),
                (path, isWritten) -> old.flatMap(before -> before.disks().shared(path, isWritten))
                        .orElseGet(() -> ids.source(path, isWritten)));
        return new Known(
                DomainDisks.read(now.status().vm(), now.status().id(), now.xml(), host), volumes, now.readNs());
    }

    private static RunningVm.Pause pause(DomainStatus status) {
        if (status.isPaused(DomainStatus.BY_IO_ERROR)) {
            return RunningVm.Pause.IO_ERROR;
        }
        return status.state() == DomainStatus.State.PAUSED ? RunningVm.Pause.OTHER : RunningVm.Pause.NONE;
    }

    /** Passes on the errors of known disks. Any thread, so that a list that waits for one VM delays no alert. */
    void passErrors() {
        errors.forEach((device, isFull) -> targetOf(device).ifPresent(target -> {
            errors.remove(device, isFull);
            sink.accept(new DiskInput.GuestError(device.vm(), target, isFull));
        }));
    }

    private Optional<String> targetOf(Device device) {
        return Optional.ofNullable(known.get(device.vm()))
                .map(vm -> vm.disks().targets().get(device.alias()));
    }

    /** Blocks while qemu hangs. Any thread. */
    boolean resume(VmId vm, long run) {
        return connection.resume(vm, run);
    }

    /** The Ceph key in a secret; the empty text if there is none. Blocks. Any thread. */
    String cephKey(String secret) {
        return LibRbd.key(secret, connection.secret(secret));
    }
}
