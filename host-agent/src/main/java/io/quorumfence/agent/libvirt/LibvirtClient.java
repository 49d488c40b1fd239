package io.quorumfence.agent.libvirt;

import com.sun.jna.Callback;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.NativeLongByReference;
import com.sun.jna.ptr.PointerByReference;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.libvirt.Connect;
import org.libvirt.Domain;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.libvirt.Secret;
import org.libvirt.StoragePool;
import org.libvirt.StorageVol;
import org.libvirt.jna.CString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One open connection, with what libvirt-java lacks. Calls block. Listeners run on the event thread and must not. */
public final class LibvirtClient extends Connect {
    public static final int ALL = 0;
    public static final int ACTIVE = 1;
    public static final int PAUSED = ACTIVE | (1 << 5);

    private static final Logger LOG = LoggerFactory.getLogger(LibvirtClient.class);
    private static final int EVENT_LIFECYCLE = 0;
    private static final int EVENT_IO_ERROR_REASON = 6;
    private static final int EVENT_BLOCK_THRESHOLD = 24;
    private static final int SECRET_USAGE_CEPH = 2;
    private static final int NO_DOMAIN = 42;
    private static final int STATS_STATE = 1;
    private static final int EXPAND_FEATURES = 1;
    private static final Path SECRET_FILES = Path.of("/etc/libvirt/secrets");

    /** VIR_ERR_XML_ERROR, VIR_ERR_XML_DETAIL and VIR_ERR_CONFIG_UNSUPPORTED. */
    private static final Set<Integer> REFUSALS = Set.of(27, 35, 67);

    /** Hears of changes of a domain, with libvirt's numbers for the event and its detail. */
    public interface Lifecycle {
        int STARTED = 2;
        int STOPPED = 5;
        int SHUTDOWN = 6;
        int CRASHED = 8;

        void changed(DomainHandle domain, int event, int detail);
    }

    /** Hears of each failed request of the device with this alias. */
    public interface IoErrors {
        void failed(VmId vm, String alias, boolean isFull);
    }

    private final LibvirtRuntime runtime;
    private final LibvirtCalls calls;
    private final List<Runnable> deregistrations = new ArrayList<>();

    private LibvirtClient(String uri, LibvirtRuntime runtime) throws LibvirtException {
        super(uri);
        this.runtime = runtime;
        calls = runtime.calls;
    }

    /** Without keepalive, and for a job that must not go on over another connection. Others use {@link Libvirt}. */
    public static LibvirtClient connect(String uri) throws LibvirtException {
        return new LibvirtClient(uri, LibvirtRuntime.get());
    }

    /** Also removes the listeners, which would keep the connection open. */
    public void disconnect() {
        deregistrations.forEach(Runnable::run);
        deregistrations.clear();
        try {
            close();
        } catch (LibvirtException e) {
            LOG.debug("cannot close a libvirt connection: {}", e.getMessage());
        }
    }

    public void onLifecycle(Lifecycle listener) throws IOException {
        listen(EVENT_LIFECYCLE, (LibvirtCalls.OnLifecycle) (from, domain, event, detail, key) -> {
            listener.changed(new DomainHandle(calls, domain), event, detail);
            return 0;
        });
    }

    public void onIoError(IoErrors listener) throws IOException {
        listen(EVENT_IO_ERROR_REASON, (LibvirtCalls.OnIoError) (from, domain, path, alias, action, reason, key) ->
                listener.failed(new DomainHandle(calls, domain).vm, String.valueOf(alias), "enospc".equals(reason)));
    }

    /** The listener gets the VM and its disk, such as {@code vda}. */
    public void onWriteThreshold(BiConsumer<VmId, String> listener) throws IOException {
        listen(EVENT_BLOCK_THRESHOLD, (LibvirtCalls.OnThreshold) (from, domain, disk, path, threshold, excess, key) ->
                listener.accept(new DomainHandle(calls, domain).vm, String.valueOf(disk)));
    }

    /** The listener hears that the daemon or the keepalive has ended the connection. */
    public void onEnd(Runnable listener) throws IOException {
        LibvirtCalls.OnClose callback = (from, reason, key) -> listener.run();
        register(callback, key -> calls.virConnectRegisterCloseCallback(vcp, callback, key, runtime.release));
        deregistrations.add(() -> calls.virConnectUnregisterCloseCallback(vcp, callback));
    }

    private void listen(int event, Callback callback) throws IOException {
        int id = register(
                callback,
                key -> calls.virConnectDomainEventRegisterAny(vcp, null, event, callback, key, runtime.release));
        deregistrations.add(() -> calls.virConnectDomainEventDeregisterAny(vcp, id));
    }

    private int register(Callback callback, ToIntFunction<Pointer> registration) throws IOException {
        Pointer key = runtime.retain(callback);
        int id = registration.applyAsInt(key);
        if (id < 0) {
            runtime.release.invoke(key);
            throw new IOException("libvirt does not report events: " + calls.virGetLastErrorMessage());
        }
        return id;
    }

    /** @param which {@link #ALL}, {@link #ACTIVE} or {@link #PAUSED} */
    public <T> T withDomains(int which, Function<Stream<DomainHandle>, T> use) throws IOException {
        return withStatuses(which, found -> use.apply(found.keySet().stream()));
    }

    /** One call to the daemon for any number of domains. It waits for no qemu, but for each hook that is running. */
    public <T> T withStatuses(int which, Function<Map<DomainHandle, DomainStatus>, T> use) throws IOException {
        PointerByReference records = new PointerByReference();
        int count = calls.virConnectGetAllDomainStats(vcp, STATS_STATE, records, which);
        if (count < 0) {
            throw new IOException("libvirt did not list its domains: " + calls.virGetLastErrorMessage());
        }
        try {
            Map<DomainHandle, DomainStatus> found = new LinkedHashMap<>();
            for (long i = 0; i < count; i++) {
                // A virDomainStatsRecord: the domain, its parameters and their number.
                Pointer record = records.getValue().getPointer(i * Native.POINTER_SIZE);
                DomainHandle domain = new DomainHandle(calls, record.getPointer(0));
                Map<String, Long> stats = DomainHandle.numbers(
                        record.getPointer(Native.POINTER_SIZE), record.getInt(2L * Native.POINTER_SIZE));
                DomainStatus.State state = DomainStatus.State.of(
                        stats.getOrDefault("state.state", 0L).intValue());
                int reason = stats.getOrDefault("state.reason", 0L).intValue();
                found.put(domain, domain.status(state, reason));
            }
            return use.apply(found);
        } finally {
            calls.virDomainStatsRecordListFree(records.getValue());
        }
    }

    public List<DomainStatus> statuses(int which) throws IOException {
        return withStatuses(which, found -> List.copyOf(found.values()));
    }

    /** Whether this run of the VM is known to be in that state. Unlike a list, it waits for no other domain. */
    public boolean isRun(VmId vm, long id, Predicate<DomainStatus> state) {
        Pointer domain = calls.virDomainLookupByUUIDString(vcp, vm.toString());
        if (domain == null) {
            return false;
        }
        DomainStatus status = new DomainHandle(calls, domain).status();
        calls.virDomainFree(domain);
        return status.id() == id && state.test(status);
    }

    /** As {@link #with}, for the calls that libvirt-java lacks. */
    public <T> Optional<T> withHandle(VmId vm, Libvirt.Call<DomainHandle, T> use) throws LibvirtException, IOException {
        Pointer domain = calls.virDomainLookupByUUIDString(vcp, vm.toString());
        if (domain != null) {
            return Optional.of(
                    Libvirt.using(domain, calls::virDomainFree, found -> use.on(new DomainHandle(calls, found))));
        }
        if (calls.virGetLastErrorCode() == NO_DOMAIN) {
            return Optional.empty();
        }
        throw new IOException(calls.virGetLastErrorMessage());
    }

    /** Empty if libvirt has no such domain. */
    public <T> Optional<T> with(VmId vm, Libvirt.Call<Domain, T> use) throws LibvirtException, IOException {
        Domain domain;
        try {
            domain = domainLookupByUUIDString(vm.toString());
        } catch (LibvirtException e) {
            if (e.getError().getCode() == ErrorNumber.VIR_ERR_NO_DOMAIN) {
                return Optional.empty();
            }
            throw e;
        }
        return Optional.of(Libvirt.using(domain, Domain::free, use));
    }

    /** Returns false if libvirt has no such domain. */
    public boolean change(VmId vm, Libvirt.Action<Domain> action) throws LibvirtException, IOException {
        Libvirt.Call<Domain, Boolean> call = domain -> {
            action.on(domain);
            return true;
        };
        return with(vm, call).isPresent();
    }

    public <T> T withPool(String name, Libvirt.Call<StoragePool, T> use) throws LibvirtException, IOException {
        return Libvirt.using(storagePoolLookupByName(name), StoragePool::free, use);
    }

    public String volumePath(String pool, String volume) throws LibvirtException, IOException {
        return withPool(
                pool,
                found -> Libvirt.using(found.storageVolLookupByName(volume), StorageVol::free, StorageVol::getPath));
    }

    /**
     * Whether this host can run such a machine.
     *
     * @param type kvm or qemu
     * @param emulator empty for the default one
     * @param cpu the XML of its CPU; empty if any will do
     */
    public boolean canRun(String type, String arch, String machine, String emulator, String cpu)
            throws LibvirtException {
        String binary = emulator.isEmpty() ? null : emulator;
        return capabilities(type, arch, machine, emulator).isPresent()
                && (cpu.isEmpty()
                        || calls.virConnectCompareHypervisorCPU(vcp, binary, arch, machine, type, cpu, 0) != 0);
    }

    /** The XML of what such a machine can have here; empty if there is no such machine. */
    public Optional<String> capabilities(String type, String arch, @Nullable String machine, String emulator)
            throws LibvirtException {
        String binary = emulator.isEmpty() ? null : emulator;
        Optional<String> xml =
                DomainHandle.takeText(calls.virConnectGetDomainCapabilities(vcp, binary, arch, machine, type, 0));
        if (xml.isEmpty()) {
            getLibVersion(); // Throws if the connection was the cause.
        }
        return xml;
    }

    /** The XML of a named CPU model with all its features; empty if libvirt cannot tell. */
    public Optional<String> cpuModel(String arch, String model) throws LibvirtException {
        String[] cpus = {"<cpu><arch>" + arch + "</arch><model>" + model + "</model></cpu>"};
        CString answer = org.libvirt.jna.Libvirt.INSTANCE.virConnectBaselineCPU(vcp, cpus, 1, EXPAND_FEATURES);
        if (answer == null) {
            getLibVersion(); // Throws if the connection was the cause.
        }
        return Optional.ofNullable(answer).map(CString::toString);
    }

    /** Why libvirt builds no command line for the definition, if the definition is the cause. */
    public Optional<String> refusal(String xml) throws LibvirtException {
        if (DomainHandle.takeText(calls.virConnectDomainXMLToNative(vcp, "qemu-argv", xml, 0))
                .isPresent()) {
            return Optional.empty();
        }
        boolean isRefused = REFUSALS.contains(calls.virGetLastErrorCode());
        String why = calls.virGetLastErrorMessage();
        LOG.debug("libvirt builds no command line for a definition: {}", why);
        getLibVersion(); // Throws if the connection was the cause.
        return Optional.of(why).filter(any -> isRefused);
    }

    /**
     * The UUIDs of the secrets that have a value. libvirt does not tell that of a private secret, so the names of its
     * files are asked first: it keeps a value beside {@code UUID.xml}. A private secret without files counts too.
     */
    public List<String> secretsWithValue() throws LibvirtException, IOException {
        Map<String, List<String>> files = Stream.ofNullable(
                        SECRET_FILES.toFile().list())
                .flatMap(Stream::of)
                .collect(Collectors.groupingBy(name -> name.split("\\.", 2)[0]));
        List<String> found = new ArrayList<>();
        for (String uuid : listSecrets()) {
            List<String> own = files.getOrDefault(uuid, List.of());
            if (own.isEmpty() ? secretMayHaveValue(uuid) : own.size() > 1) {
                found.add(uuid);
            }
        }
        return found;
    }

    /** True for any private secret, of which libvirt does not tell. The value never reaches the Java heap. */
    private boolean secretMayHaveValue(String uuid) throws LibvirtException, IOException {
        String xml = Libvirt.using(secretLookupByUUIDString(uuid), Secret::free, Secret::getXMLDesc);
        return xml.contains("private='yes'")
                || readSecret(calls.virSecretLookupByUUIDString(vcp, uuid), (value, size) -> true)
                        .isPresent();
    }

    /** The value of the Ceph secret with this UUID or usage; empty if there is none, or it is private. */
    public Optional<byte[]> cephSecret(String name) {
        Pointer secret = calls.virSecretLookupByUsage(vcp, SECRET_USAGE_CEPH, name);
        return readSecret(
                secret == null ? calls.virSecretLookupByUUIDString(vcp, name) : secret,
                (value, size) -> value.getByteArray(0, size));
    }

    private <T> Optional<T> readSecret(@Nullable Pointer secret, BiFunction<Pointer, Integer, T> read) {
        if (secret == null) {
            return Optional.empty();
        }
        NativeLongByReference size = new NativeLongByReference();
        Pointer value = calls.virSecretGetValue(secret, size, 0);
        calls.virSecretFree(secret);
        if (value == null) {
            return Optional.empty();
        }
        T result = read.apply(value, size.getValue().intValue());
        value.clear(size.getValue().longValue());
        Native.free(Pointer.nativeValue(value));
        return Optional.of(result);
    }
}
