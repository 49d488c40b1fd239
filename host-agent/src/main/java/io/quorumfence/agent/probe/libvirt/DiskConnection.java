package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.HostVms;
import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;

/**
 * What the disk watch asks of libvirt. Calls block. One thread makes all but {@link #resume} and {@link #secret}, which
 * have connections of their own, so a VM that hangs delays no other call.
 */
public final class DiskConnection implements AutoCloseable {
    /** Called on libvirt's event thread, so it must not block. */
    public interface Events {
        /** A request has failed on the device with this alias, such as {@code virtio-disk0}. */
        void ioError(VmId vm, String alias, boolean isFull);

        /** A VM has started, paused, resumed or ended. */
        void changed();

        /** qemu has begun the write that {@link GuestWrites#reportNextWrite} asked for. */
        default void writeBegun(VmId vm, String target) {}

        /** Events before this one may have been lost. */
        default void connected() {}
    }

    private final String uri;
    private final HostVms vms;
    private final Libvirt storage;
    private volatile boolean isAlive;

    /** The same, with a view that others share. */
    public DiskConnection(String uri, HostVms vms, Events events) {
        this.uri = uri;
        this.vms = vms;
        storage = new Libvirt(uri);
        vms.listen(
                client -> {
                    isAlive = true;
                    client.onEnd(() -> isAlive = false);
                    client.onIoError(events::ioError);
                    client.onWriteThreshold(events::writeBegun);
                    events.connected();
                },
                events::changed);
    }

    /** False once the daemon has closed the connection. Does not call the daemon. */
    public boolean isAlive() {
        return isAlive;
    }

    /** The path of a pool's volume; empty if libvirt does not tell it. */
    public Optional<String> volumePath(String pool, String volume) {
        return storage.volumePath(pool, volume);
    }

    /** Resumes this run of the VM only if an I/O error is still the reason of its pause. Blocks while qemu hangs. */
    public boolean resume(VmId vm, long id) {
        return once(client -> client.with(vm, domain -> {
                    boolean isDue = client.isRun(vm, id, status -> status.isPaused(DomainStatus.BY_IO_ERROR));
                    if (isDue) {
                        domain.resume();
                    }
                    return isDue;
                }))
                .orElse(false);
    }

    /** The value of a Ceph secret with this UUID or usage; empty if libvirt does not tell it. */
    public Optional<byte[]> secret(String name) {
        return once(client -> client.cephSecret(name));
    }

    private <T> Optional<T> once(Libvirt.Call<LibvirtClient, Optional<T>> call) {
        try {
            return isAlive ? Libvirt.once(uri, call) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        isAlive = false;
        vms.close();
        storage.disconnect();
    }
}
