package io.quorumfence.agent.probe.libvirt;

import com.sun.jna.Callback;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.LongByReference;
import com.sun.jna.ptr.PointerByReference;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.libvirt.LibvirtException;
import org.libvirt.jna.ConnectionPointer;

/**
 * A libvirt connection for watching disks. Calls block and may come from any thread. Only {@link #resume} reaches a
 * qemu, so a VM that hangs delays no other call.
 */
public final class DiskConnection implements AutoCloseable {
    private static final int LIST_PAUSED = 1 << 5;
    private static final int PAUSED = 3;
    private static final int PAUSED_FOR_IO_ERROR = 5;
    private static final int EVENT_LIFECYCLE = 0;
    private static final int EVENT_IO_ERROR_REASON = 6;
    private static final int SECRET_USAGE_CEPH = 2;
    /** JNA frees a callback that is collected, and libvirt may call it until it reports the end of the registration. */
    private static final Set<Object> REGISTERED = ConcurrentHashMap.newKeySet();

    /** Called on libvirt's event thread, so it must not block. */
    public interface Events {
        /** A request has failed on the device with this alias, such as {@code virtio-disk0}. */
        void ioError(VmId vm, String alias, boolean isFull);

        /** A VM has started, paused, resumed or ended. */
        void changed();
    }

    /** An active domain; {@code id} differs for each start. */
    public record Active(int id, boolean isPaused, boolean isPausedForError) {}

    interface OnIoError extends Callback {
        void invoke(
                Pointer connection,
                Pointer domain,
                Pointer path,
                @Nullable String alias,
                int action,
                @Nullable String reason,
                Pointer opaque);
    }

    interface OnLifecycle extends Callback {
        int invoke(Pointer connection, Pointer domain, int event, int detail, Pointer opaque);
    }

    interface OnFree extends Callback {
        void invoke(Pointer opaque);
    }

    /** More of libvirt's C library, under its own names. */
    interface Calls extends Library {
        int virConnectDomainEventRegisterAny(
                ConnectionPointer connection,
                @Nullable Pointer domain,
                int event,
                Callback callback,
                @Nullable Pointer opaque,
                OnFree free);

        int virConnectDomainEventDeregisterAny(ConnectionPointer connection, int registration);

        @Nullable
        Pointer virDomainLookupByUUIDString(ConnectionPointer connection, String uuid);

        int virDomainResume(Pointer domain);

        @Nullable
        Pointer virSecretLookupByUUIDString(ConnectionPointer connection, String uuid);

        @Nullable
        Pointer virSecretLookupByUsage(ConnectionPointer connection, int type, String usage);

        @Nullable
        Pointer virSecretGetValue(Pointer secret, LongByReference size, int flags);

        int virSecretFree(Pointer secret);

        int virConnectRef(ConnectionPointer connection);

        int virConnectClose(ConnectionPointer connection);
    }

    private final LibvirtConnection connection;
    private final ConnectionPointer pointer;
    private final DomainCalls domains;
    private final Calls calls = Native.load("virt", Calls.class);
    private final List<Integer> registrations = new ArrayList<>();
    private boolean isClosed;

    private DiskConnection(LibvirtConnection connection) throws LibvirtException {
        this.connection = connection;
        pointer = connection.pointer();
        domains = LibvirtRuntime.get().calls();
    }

    public static DiskConnection open(String uri, Events events) throws IOException {
        try {
            DiskConnection open = new DiskConnection(LibvirtConnection.open(uri));
            try {
                open.listen(events);
                return open;
            } catch (IOException e) {
                open.close();
                throw e;
            }
        } catch (LibvirtException | LinkageError e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void listen(Events events) throws IOException {
        OnIoError onError = (from, domain, path, alias, action, reason, opaque) ->
                events.ioError(uuid(domain), String.valueOf(alias), "enospc".equals(reason));
        OnLifecycle onChange = (from, domain, event, detail, opaque) -> {
            events.changed();
            return 0;
        };
        register(EVENT_IO_ERROR_REASON, onError);
        register(EVENT_LIFECYCLE, onChange);
    }

    private void register(int event, Callback callback) throws IOException {
        OnFree free = opaque -> REGISTERED.remove(callback);
        REGISTERED.addAll(List.of(callback, free));
        int registration = calls.virConnectDomainEventRegisterAny(pointer, null, event, callback, null, free);
        if (registration < 0) {
            REGISTERED.removeAll(List.of(callback, free));
            throw new IOException("libvirt does not report events");
        }
        registrations.add(registration);
    }

    private VmId uuid(Pointer domain) {
        byte[] text = new byte[DomainCalls.UUID_TEXT_ROOM];
        domains.virDomainGetUUIDString(domain, text);
        return VmId.of(Native.toString(text));
    }

    /** False once the daemon has closed the connection. Does not call the daemon. */
    public boolean isAlive() {
        try {
            return connection.isAlive();
        } catch (LibvirtException e) {
            return false;
        }
    }

    /** Two calls to the daemon, and one more for each paused domain. */
    public Map<VmId, Active> list() throws IOException {
        Map<VmId, Active> active = new HashMap<>();
        each(DomainCalls.LIST_ACTIVE, (vm, domain) -> active.put(vm, new Active(id(domain), false, false)));
        each(LIST_PAUSED, (vm, domain) -> active.put(vm, new Active(id(domain), true, isPausedForError(domain))));
        return active;
    }

    private int id(Pointer domain) {
        return domains.virDomainGetID(domain);
    }

    private void each(int flags, BiConsumer<VmId, Pointer> use) throws IOException {
        PointerByReference array = new PointerByReference();
        int count = domains.virConnectListAllDomains(pointer, array, flags);
        if (count < 0) {
            throw new IOException("libvirt did not list its domains");
        }
        for (int i = 0; i < count; i++) {
            Pointer domain = array.getValue().getPointer((long) i * Native.POINTER_SIZE);
            use.accept(uuid(domain), domain);
            domains.virDomainFree(domain);
        }
        Native.free(Pointer.nativeValue(array.getValue()));
    }

    private boolean isPausedForError(Pointer domain) {
        IntByReference state = new IntByReference();
        IntByReference reason = new IntByReference();
        return domains.virDomainGetState(domain, state, reason, 0) == 0
                && state.getValue() == PAUSED
                && reason.getValue() == PAUSED_FOR_IO_ERROR;
    }

    /** The live definition; empty if the VM has ended. */
    public Optional<String> xml(VmId vm) {
        return with(vm, domain -> {
            Pointer text = domains.virDomainGetXMLDesc(domain, 0);
            if (text == null) {
                return Optional.empty();
            }
            String xml = text.getString(0, StandardCharsets.UTF_8.name());
            Native.free(Pointer.nativeValue(text));
            return Optional.of(xml);
        });
    }

    /** The path of a pool's volume; empty if libvirt does not tell it. */
    public Optional<String> volumePath(String pool, String volume) {
        return LibvirtLink.volumePath(connection, pool, volume);
    }

    /** Resumes this run of the VM only if an I/O error is still the reason of its pause. Blocks while qemu hangs. */
    public boolean resume(VmId vm, long id) {
        return with(
                        vm,
                        domain -> Optional.of(
                                id(domain) == id && isPausedForError(domain) && calls.virDomainResume(domain) == 0))
                .orElse(false);
    }

    /** The value of a Ceph secret with this UUID or usage; empty if there is none, or it is private. */
    public Optional<byte[]> secret(String name) {
        return held(connection -> {
            Pointer secret = calls.virSecretLookupByUsage(connection, SECRET_USAGE_CEPH, name);
            secret = secret == null ? calls.virSecretLookupByUUIDString(connection, name) : secret;
            if (secret == null) {
                return Optional.empty();
            }
            LongByReference size = new LongByReference();
            Pointer value = calls.virSecretGetValue(secret, size, 0);
            calls.virSecretFree(secret);
            if (value == null) {
                return Optional.empty();
            }
            byte[] bytes = value.getByteArray(0, (int) size.getValue());
            Native.free(Pointer.nativeValue(value));
            return Optional.of(bytes);
        });
    }

    private <T> Optional<T> with(VmId vm, Function<Pointer, Optional<T>> use) {
        return held(connection -> {
            Pointer domain = calls.virDomainLookupByUUIDString(connection, vm.toString());
            if (domain == null) {
                return Optional.empty();
            }
            try {
                return use.apply(domain);
            } finally {
                domains.virDomainFree(domain);
            }
        });
    }

    /** Holds a reference, because the listing thread may close the connection during another thread's call. */
    private <T> Optional<T> held(Function<ConnectionPointer, Optional<T>> use) {
        synchronized (this) {
            if (isClosed || calls.virConnectRef(pointer) < 0) {
                return Optional.empty();
            }
        }
        try {
            return use.apply(pointer);
        } finally {
            calls.virConnectClose(pointer);
        }
    }

    /** Only for the thread that lists. */
    @Override
    public void close() throws IOException {
        synchronized (this) {
            isClosed = true;
        }
        registrations.forEach(registration -> calls.virConnectDomainEventDeregisterAny(pointer, registration));
        try {
            connection.close();
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
