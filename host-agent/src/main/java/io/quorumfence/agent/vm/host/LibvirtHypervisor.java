package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.hook.HookPlace;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainHandle;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.domain.Backups;
import io.quorumfence.agent.vm.host.domain.DomainEnds;
import io.quorumfence.agent.vm.host.domain.DomainReader;
import io.quorumfence.agent.vm.host.domain.DriverListing;
import io.quorumfence.agent.vm.host.domain.LibvirtSession;
import io.quorumfence.agent.vm.host.domain.LibvirtTrials;
import io.quorumfence.agent.vm.host.domain.QemuUsage;
import io.quorumfence.agent.vm.host.firmware.FirmwareHome;
import io.quorumfence.agent.vm.host.firmware.FirmwareInstall;
import io.quorumfence.agent.vm.host.firmware.FirmwareState;
import io.quorumfence.agent.vm.host.image.LockRights;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.host.port.FirmwareToStart;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Active;
import io.quorumfence.agent.vm.host.port.Hypervisor.Description;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.agent.vm.host.xml.HandoverXml;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Vitals;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import net.schmizz.sshj.connection.channel.direct.Session;
import org.jspecify.annotations.Nullable;
import org.libvirt.Domain;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds to {@link HostVms} what only recovery needs, such as stored definitions and their secrets. */
public final class LibvirtHypervisor implements Hypervisor {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtHypervisor.class);
    private static final Path ROOT = Path.of("/");
    private static final int STARTED_BY_MIGRATION = 1;
    /** Nobody asks for the end of a VM that came and went between two scans. */
    private static final long END_NS = TimeUnit.MINUTES.toNanos(10);

    private record Ended(End how, DomainEnds.Asker asker, long atNs) {}

    private final BooleanSupplier hookEnforces;
    private final Backups backups;
    private final FileSeal seal;
    private final FirmwareHome firmware;
    private final Map<String, Long> rescannedNs = new ConcurrentHashMap<>();
    private final Map<VmId, Known> domains = new ConcurrentHashMap<>();
    private final HostVms vms;
    private final Libvirt libvirt;
    private final LockRights lockRights;
    private final List<DriverListing> drivers;
    private final Map<VmId, Ended> ends = new ConcurrentHashMap<>();

    /** Of the domains that are shutting down. */
    private final Map<VmId, DomainEnds.Asker> askers = new ConcurrentHashMap<>();

    /** Once a guest that arrived paused is resumed, its state no longer shows the migration. */
    private final Map<VmId, Integer> arrivedIds = new ConcurrentHashMap<>();

    private final LibvirtTrials trials;
    private volatile Optional<String> qemuUser = Optional.empty();
    private HostVms.@Nullable Snapshot listed;
    private Identities identities = new Identities(new Mounts(List.of()));

    private static final class Known {
        final DomainReader reader;

        /** As it was when its stored definition was read. */
        volatile HostVms.@Nullable Vm seen;

        boolean isDescribed;

        Known(FileSeal seal) {
            reader = new DomainReader(seal);
        }
    }

    public LibvirtHypervisor(
            HostVms vms, BooleanSupplier hookEnforces, Runnable changed, Path backups, List<byte[]> keys) {
        String uri = vms.uri();
        this.vms = vms;
        trials = new LibvirtTrials(uri);
        lockRights = LockRights.through(uri);
        this.backups = new Backups(backups);
        seal = new FileSeal(keys);
        firmware = new FirmwareHome(seal, new ConcurrentHashMap<>());
        this.hookEnforces = hookEnforces;
        // libvirt probes qemu at the first use, which takes seconds; not during a failover.
        libvirt = new Libvirt(uri, client -> qemuUser = qemuUser(client.getCapabilities()));
        vms.listen(this::prepare, changed);
        drivers = List.of(
                new DriverListing(uri, Vitals.NETWORK, client -> List.of(client.listNetworks())),
                new DriverListing(uri, Part.SECRET, LibvirtClient::secretsWithValue));
    }

    @Override
    public Map<VmId, Active> list() throws IOException {
        HostVms.Snapshot before = listed;
        listed = null;
        HostVms.Snapshot now = vms.look();
        if (before != null && before.connection() != now.connection()) {
            // Another user of the view has met the error. Recovery must know too that it has not watched.
            throw new IOException("libvirt has restarted");
        }
        libvirt.call(client -> client);
        listed = now;
        identities = Identities.read();
        domains.keySet().retainAll(now.vms().keySet());
        firmware.variables().keySet().retainAll(now.vms().keySet());
        ends.values().removeIf(end -> now.begunNs() - end.atNs > END_NS);
        Map<VmId, Active> active = new HashMap<>();
        for (HostVms.Vm vm : now.vms().values()) {
            if (vm.isActive()) {
                active.put(vm.status().vm(), active(vm.status(), vm.xml()));
            }
        }
        return active;
    }

    private Active active(DomainStatus state, String xml) throws IOException {
        Optional<Handover.Mark> mark = HandoverXml.read(xml).map(HandoverXml::mark);
        return new Active(
                state.id(),
                state.isSettled() && !(mark.isPresent() && state.state() == DomainStatus.State.PAUSED),
                state.isMigrated() || mark.isPresent() || arrivedIds.getOrDefault(state.vm(), -1) == state.id(),
                mark);
    }

    private Map<VmId, HostVms.Vm> listed() {
        return listed == null ? Map.of() : listed.vms();
    }

    @Override
    public Map<VmId, Stored> stored() throws IOException {
        Map<VmId, Stored> all = new HashMap<>();
        for (HostVms.Vm now : listed().values()) {
            VmId vm = now.status().vm();
            known(now).reader.stored().ifPresent(stored -> all.put(vm, stored));
        }
        return all;
    }

    private Known known(HostVms.Vm now) throws IOException {
        Known domain = domains.computeIfAbsent(now.status().vm(), id -> new Known(seal));
        if (!now.equals(domain.seen)) {
            domain.isDescribed = false;
            domain.seen = read(now, found -> domain.reader.readStored(found, now.isActive())) ? now : null;
        }
        firmware.variables().put(now.status().vm(), domain.reader.variables());
        return domain;
    }

    @Override
    public Optional<Description> describe(VmId vm) {
        HostVms.Vm now = Objects.requireNonNull(listed().get(vm), "only listed VMs are described");
        DomainStatus state = now.status();
        Known domain = domains.computeIfAbsent(vm, id -> new Known(seal));
        boolean isActive = now.isActive();
        try {
            domain.isDescribed = now.equals(known(now).seen)
                    && (domain.isDescribed
                            || read(now, found -> domain.reader.readDescription(found, now, identities.mounts())));
        } catch (IOException | InvalidPathException e) {
            LOG.debug("cannot describe VM {}: {}", vm, e.getMessage());
            domain.isDescribed = false;
            vms.invalidate(vm);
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
                        found.backupFiles(),
                        found.files()));
    }

    @Override
    public void installFirmware(VmId vm, FirmwareToStart state) throws IOException {
        firmware.put(new FirmwareInstall(), vm, state.files(), state.local());
    }

    @Override
    public void invalidate(VmId vm) {
        vms.invalidate(vm);
        Optional.ofNullable(domains.get(vm)).ifPresent(domain -> domain.seen = null);
    }

    /** False if the domain has gone, started or ended since it was listed. */
    private boolean read(HostVms.Vm vm, Libvirt.Action<Domain> reading) throws IOException {
        return libvirt.call(client -> {
            try {
                return client.with(vm.status().vm(), domain -> {
                            reading.on(domain);
                            return domain.getID() == vm.status().id() && (domain.isActive() == 1) == vm.isActive();
                        })
                        .orElse(false);
            } catch (LibvirtException e) {
                if (e.getError().getCode() == ErrorNumber.VIR_ERR_NO_DOMAIN) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public Optional<End> endOf(VmId vm, String name) {
        Optional<Ended> event = Optional.ofNullable(ends.remove(vm));
        Optional<End> witnessed = event.map(Ended::how)
                .or(() -> Optional.ofNullable(listed().get(vm))
                        .map(HostVms.Vm::status)
                        .filter(state -> state.state() == DomainStatus.State.SHUT_OFF)
                        .flatMap(state -> DomainEnds.ofShutoffReason(state.reason())));
        return new DomainEnds(ROOT, name).end(witnessed, event.map(Ended::asker).orElse(DomainEnds.Asker.UNKNOWN));
    }

    @Override
    public Map<String, String> refusals(Set<String> definitions) throws IOException {
        return trials.refusals(definitions, System.nanoTime());
    }

    @Override
    public List<Definition.SealedFile> readAgain(List<Definition.SealedFile> files) {
        return new FirmwareState(seal).readAgain(files);
    }

    @Override
    public boolean hasCrashed(String name) {
        // The log of a running qemu ends like that of one that has crashed.
        return QemuUsage.of(name).isEmpty() && new DomainEnds(ROOT, name).hasCrashed();
    }

    @Override
    public Optional<String> qemuUser() {
        return qemuUser;
    }

    private static Optional<String> qemuUser(String capabilities) throws IOException {
        return Xml.all(Xml.parse(capabilities), "host", "secmodel")
                .filter(model -> Xml.text(model, "model").equals("dac"))
                .flatMap(model -> Xml.all(model, "baselabel"))
                .map(label -> label.getTextContent().replace("+", ""))
                .findFirst();
    }

    @Override
    public Set<String> resources() {
        return drivers.stream()
                .flatMap(driver -> driver.needs(System.nanoTime()))
                .collect(Collectors.toSet());
    }

    @Override
    public Session connect() throws IOException {
        return LibvirtSession.open(vms.uri(), backups, firmware, rescannedNs);
    }

    @Override
    public Optional<HostVms> libvirt() {
        return Optional.of(vms);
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
            askers.remove(domain.vm);
            if (detail == STARTED_BY_MIGRATION) {
                arrivedIds.put(domain.vm, domain.id);
            }
        } else if (event == LibvirtClient.Lifecycle.SHUTDOWN) {
            askers.put(domain.vm, DomainEnds.Asker.ofEvent(detail));
        } else if (event == LibvirtClient.Lifecycle.STOPPED) {
            arrivedIds.remove(domain.vm);
            DomainEnds.Asker asker = Objects.requireNonNullElse(askers.remove(domain.vm), DomainEnds.Asker.UNKNOWN);
            DomainEnds.ofEvent(detail).ifPresent(end -> ends.put(domain.vm, new Ended(end, asker, System.nanoTime())));
        }
    }

    private void prepare(LibvirtClient client) throws IOException {
        ends.clear(); // A domain may have started and ended again while no event arrived.
        askers.clear();
        arrivedIds.clear();
        client.onLifecycle(this::onEvent);
        libvirt.disconnect();
    }
}
