package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.PendingWrites;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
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
final class RunningDisks implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningDisks.class);
    /** A failing disk raises an event for each request. */
    private static final long PAUSE_MS = 1_000;

    private static final long IDLE_S = 30;

    private record Device(VmId vm, String alias) {}

    private record Known(DomainDisks disks, Map<String, Optional<String>> volumes, long readNs) {}

    private final HostVms vms;
    private final Libvirt storage;
    private final LongSupplier nowNs;
    private final DiskTrouble trouble;
    private final Consumer<DiskInput> sink;
    private final Semaphore events = new Semaphore(0);
    /** Whether the latest error was for lack of space. */
    private final Map<Device, Boolean> errors = new ConcurrentHashMap<>();

    private final Map<VmId, Known> known = new ConcurrentHashMap<>();
    /** False once the daemon has closed the connection. */
    private volatile boolean isAlive;

    private String lastTrouble = "";

    RunningDisks(DiskWatch.Spec spec, DiskTrouble trouble, Consumer<DiskInput> sink, WriteWatch writes) {
        vms = spec.vms();
        nowNs = spec.nowNs();
        this.trouble = trouble;
        this.sink = sink;
        storage = new Libvirt(vms.uri());
        vms.listen(
                client -> {
                    isAlive = true;
                    client.onEnd(() -> isAlive = false);
                    client.onIoError(this::ioError);
                    client.onWriteThreshold(writes::submitted);
                    writes.reconnected();
                },
                this::changed);
    }

    /** Runs on libvirt's event thread, so it must not block. */
    private void ioError(VmId vm, String alias, boolean isFull) {
        errors.put(new Device(vm, alias), isFull);
        if (targetOf(new Device(vm, alias)).isEmpty()) {
            vms.invalidate(vm);
        }
        changed();
    }

    /** Any thread. */
    Optional<GuestWrites.Device> device(PendingWrites.Disk disk) {
        return Optional.ofNullable(known.get(disk.vm()))
                .map(vm -> vm.disks().devices().get(disk.target()));
    }

    void changed() {
        events.release();
    }

    @Override
    public void run() {
        try (vms) {
            while (true) {
                look();
                Thread.sleep(PAUSE_MS);
                awaitReason();
            }
        } catch (InterruptedException | IOException e) {
            LOG.debug("The disk watch no longer lists the VMs.");
        } finally {
            isAlive = false;
            storage.disconnect();
        }
    }

    /** Waits for an event, a VM in trouble or a lost connection. */
    private void awaitReason() throws InterruptedException {
        for (int second = 0; second < IDLE_S && !events.tryAcquire(1, TimeUnit.SECONDS); second++) {
            if (!lastTrouble.isEmpty() || !isAlive || trouble.affectsHost()) {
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
                (pool, volume) -> volumes.computeIfAbsent(pool + "/" + volume, key -> storage.volumePath(pool, volume)),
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

    /** Resumes this run of the VM only if an I/O error is still the reason of its pause. Any thread. */
    boolean resume(VmId vm, long id) {
        return once(client -> client.with(vm, domain -> {
                    boolean isDue = client.isRun(vm, id, status -> status.isPaused(DomainStatus.BY_IO_ERROR));
                    if (isDue) {
                        domain.resume();
                    }
                    return isDue;
                }))
                .orElse(false);
    }

    /** Blocks. Any thread. */
    Optional<byte[]> cephSecret(String secret) {
        return once(client -> client.cephSecret(secret));
    }

    /** On a connection of its own, because it blocks while a qemu hangs. */
    private <T> Optional<T> once(Libvirt.Call<LibvirtClient, Optional<T>> call) {
        try {
            return isAlive ? Libvirt.once(vms.uri(), call) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
