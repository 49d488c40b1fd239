package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.effect.local.HookPlace;
import io.quorumfence.agent.host.DomainHandle;
import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.recovery.host.Hypervisor.End;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Vitals;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.libvirt.Domain;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches libvirt over a connection of its own, so that recovery never delays the VM lists that fencing needs. */
public final class LibvirtHypervisor implements Hypervisor {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtHypervisor.class);
    private static final Path LOGS = Path.of("/var/log/libvirt/qemu");
    /** In case neither an event nor {@link LibvirtFiles} tells of a change. */
    private static final long POLL_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long INACTIVE_POLL_NS = TimeUnit.SECONDS.toNanos(10);

    /** In one scan. Thousands of stopped VMs must not delay the news about the running ones. */
    private static final int INACTIVE_POLLS_MAX = 16;

    /** The domains whose status in the latest list is from an earlier one. */
    private final Set<VmId> unasked = new HashSet<>();

    private final String uri;
    private final BooleanSupplier hookEnforces;
    private final Backups backups;
    private final FileSeal seal;
    private final FirmwareHome firmware;
    private final Map<String, Long> rescannedNs = new ConcurrentHashMap<>();
    private final Map<VmId, Known> domains = new HashMap<>();
    private final Map<String, VmId> vmOfName = new ConcurrentHashMap<>();
    private final Set<VmId> stale = ConcurrentHashMap.newKeySet();
    private final LibvirtFiles files =
            new LibvirtFiles(name -> Optional.ofNullable(vmOfName.get(name)).ifPresent(this::invalidate));
    private final Runnable changed;
    private final Libvirt libvirt;
    private final LockRights lockRights;
    private final List<DriverListing> drivers;
    private final Map<VmId, End> ends = new ConcurrentHashMap<>();
    private Map<VmId, DomainStatus> states = Map.of();
    private Identities identities = new Identities(new Mounts(List.of()));

    private static final class Known {
        final DomainReader reader;

        @Nullable
        DomainStatus state;

        long readNs;
        boolean isDescribed;

        Known(FileSeal seal) {
            reader = new DomainReader(seal);
        }
    }

    /** Without a key, so UEFI variables and TPM state tie a VM to its host. */
    public LibvirtHypervisor(String uri, boolean hookEnforces, Runnable changed) {
        this(uri, () -> hookEnforces, changed, Path.of("/var/lib/quorumfence/vm-catalog/backup"), List.of());
    }

    /**
     * Connects at the first call.
     *
     * @param changed called on another thread when a domain has started, ended or changed
     * @param backups the directory for definitions that recovery removes
     * @param keys the first one encrypts firmware state, and all of them decrypt it
     */
    public LibvirtHypervisor(
            String uri, BooleanSupplier hookEnforces, Runnable changed, Path backups, List<byte[]> keys) {
        this.uri = uri;
        lockRights = LockRights.through(uri);
        this.backups = new Backups(backups);
        seal = new FileSeal(keys);
        firmware = new FirmwareHome(seal, new ConcurrentHashMap<>());
        this.hookEnforces = hookEnforces;
        this.changed = changed;
        libvirt = new Libvirt(uri, this::prepare);
        drivers = List.of(
                new DriverListing(uri, Vitals.NETWORK, client -> List.of(client.listNetworks())),
                new DriverListing(uri, DiskXml.POOL, client -> List.of(client.listStoragePools())),
                new DriverListing(uri, Part.SECRET, LibvirtSecrets::withValue));
    }

    @Override
    public Map<VmId, Active> list() throws IOException {
        unasked.clear();
        states = libvirt.call(client -> client.withDomains(
                LibvirtClient.ALL, all -> all.collect(Collectors.toMap(domain -> domain.vm, this::status))));
        identities = Identities.read();
        files.renew();
        domains.keySet().retainAll(states.keySet());
        vmOfName.values().retainAll(states.keySet());
        firmware.variables().keySet().retainAll(states.keySet());
        stale.retainAll(states.keySet());
        return states.values().stream()
                .filter(state -> state.id() >= 0)
                .collect(Collectors.toMap(
                        DomainStatus::vm, state -> new Active(state.id(), state.isSettled(), state.isMigrated())));
    }

    /** The list shows that a domain is still off. With thousands of them, a call for each would take seconds. */
    private DomainStatus status(DomainHandle domain) {
        DomainStatus before = states.get(domain.vm);
        if (domain.id >= 0 || before == null || before.id() >= 0 || stale.contains(domain.vm)) {
            return domain.status();
        }
        unasked.add(domain.vm);
        return before;
    }

    /** A domain may have started and ended between two lists, so an earlier reason for its end must not count. */
    private Optional<DomainStatus> currentStatus(VmId vm) {
        try {
            return unasked.contains(vm)
                    ? libvirt.current().withHandle(vm, DomainHandle::status)
                    : Optional.ofNullable(states.get(vm));
        } catch (LibvirtException | IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public Map<VmId, Stored> stored() throws IOException {
        Map<VmId, Stored> all = new HashMap<>();
        long inactive = states.values().stream().filter(state -> state.id() < 0).count();
        long inactivePollNs = Math.max(INACTIVE_POLL_NS, TimeUnit.SECONDS.toNanos(4 * inactive / INACTIVE_POLLS_MAX));
        int polls = 0;
        for (DomainStatus state : states.values()) {
            Known domain = domains.computeIfAbsent(state.vm(), vm -> new Known(seal));
            long ageNs = System.nanoTime() - domain.readNs;
            if (stale.remove(state.vm())
                    || !state.equals(domain.state)
                    || (state.id() >= 0 ? ageNs >= POLL_NS : ageNs >= inactivePollNs && polls++ < INACTIVE_POLLS_MAX)) {
                domain.state = null;
                domain.isDescribed = false;
                if (read(state, found -> domain.reader.readStored(found, state.id() >= 0))) {
                    domain.state = state;
                    domain.readNs = System.nanoTime();
                }
            }
            firmware.variables().put(state.vm(), domain.reader.variables());
            domain.reader.stored().ifPresent(stored -> all.put(state.vm(), stored));
        }
        return all;
    }

    @Override
    public Optional<Description> describe(VmId vm) {
        DomainStatus state = Objects.requireNonNull(states.get(vm), "only listed VMs are described");
        Known domain = domains.computeIfAbsent(vm, id -> new Known(seal));
        boolean isActive = state.id() >= 0;
        try {
            domain.isDescribed = (domain.isDescribed && state.equals(domain.state) && !stale.contains(vm))
                    || read(state, found -> {
                        domain.reader.readStored(found, isActive);
                        domain.reader.readDescription(found, isActive, identities.mounts());
                    });
        } catch (IOException | InvalidPathException e) {
            LOG.debug("cannot describe VM {}: {}", vm, e.getMessage());
            domain.isDescribed = false;
        }
        boolean startsAtBoot = domain.reader.autostart() && !hookEnforces.getAsBoolean();
        return domain.reader
                .describe(isActive, state.isPaused(DomainStatus.BY_USER), identities)
                .filter(found -> domain.isDescribed)
                .map(found -> new Description(
                        found.definition(),
                        (startsAtBoot ? found.profile().startingAtBoot() : found.profile())
                                .warnedOf(lockRights.warnings(domain.reader.locks())),
                        found.parts(),
                        found.stored(),
                        found.blockJob(),
                        found.backupFiles()));
    }

    @Override
    public void installFirmware(VmId vm, List<Definition.SealedFile> files) throws IOException {
        firmware.put(new FirmwareInstall(), vm, files, false);
    }

    @Override
    public void invalidate(VmId vm) {
        stale.add(vm);
        changed.run();
    }

    private interface Reading {
        void from(Domain domain) throws LibvirtException, IOException;
    }

    /** False if the domain has gone, started or ended since it was listed. */
    private boolean read(DomainStatus state, Reading reading) throws IOException {
        try {
            return libvirt.current()
                    .with(state.vm(), domain -> {
                        vmOfName.put(domain.getName(), state.vm());
                        reading.from(domain);
                        return domain.getID() == state.id() && (domain.isActive() == 1) == (state.id() >= 0);
                    })
                    .orElse(false);
        } catch (LibvirtException e) {
            if (e.getError().getCode() == ErrorNumber.VIR_ERR_NO_DOMAIN) {
                return false;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public Optional<End> endOf(VmId vm, String name) {
        return Optional.ofNullable(ends.remove(vm))
                .or(() -> currentStatus(vm)
                        .filter(state -> state.state() == DomainStatus.State.SHUT_OFF)
                        .flatMap(state -> DomainEnds.ofShutoffReason(state.reason())))
                .or(() -> DomainEnds.ofLog(LOGS.resolve(name + ".log")));
    }

    @Override
    public List<Definition.SealedFile> readAgain(List<Definition.SealedFile> files) {
        return new FirmwareState(seal).readAgain(files);
    }

    @Override
    public boolean hasCrashed(String name) {
        return DomainEnds.hasCrashed(LOGS.resolve(name + ".log"));
    }

    @Override
    public Set<String> resources() {
        return drivers.stream()
                .flatMap(driver -> driver.needs(System.nanoTime()))
                .collect(Collectors.toSet());
    }

    @Override
    public Session connect() throws IOException {
        return LibvirtSession.open(uri, backups, firmware, rescannedNs);
    }

    @Override
    public Optional<GuestAccess> guests() {
        return Optional.of(new LibvirtGuests(uri));
    }

    @Override
    public Optional<MigrationAccess> migrations() {
        return Optional.of(new LibvirtMigrations(uri));
    }

    @Override
    public boolean gatesEveryStart() {
        return hookEnforces.getAsBoolean();
    }

    @Override
    public boolean hasSiteHook() {
        try {
            return HookPlace.hasOthers();
        } catch (IOException e) {
            LOG.debug("cannot read libvirt's hooks: {}", e.getMessage());
            return false;
        }
    }

    private void onEvent(DomainHandle domain, int event, int detail) {
        if (event == LibvirtClient.Lifecycle.STARTED) {
            ends.remove(domain.vm);
        } else if (event == LibvirtClient.Lifecycle.STOPPED) {
            DomainEnds.ofEvent(detail).ifPresent(end -> ends.put(domain.vm, end));
        }
        invalidate(domain.vm);
    }

    private void prepare(LibvirtClient client) throws LibvirtException, IOException {
        ends.clear(); // A domain may have started and ended again while no event arrived.
        client.onLifecycle(this::onEvent);
        // libvirt probes qemu at the first use, which takes seconds; not during a failover.
        client.getCapabilities();
    }
}
