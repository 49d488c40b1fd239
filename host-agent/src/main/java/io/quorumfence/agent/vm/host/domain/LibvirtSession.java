package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.DomainHandle;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.firmware.FirmwareHome;
import io.quorumfence.agent.vm.host.firmware.FirmwareState;
import io.quorumfence.agent.vm.host.port.ConsoleAddresses;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.StopMeans;
import io.quorumfence.agent.vm.host.xml.ConsoleXml;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.agent.vm.host.xml.HandoverXml;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.libvirt.Domain;
import org.libvirt.DomainInfo;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does one job with libvirt. The connection has no keepalive on purpose: a hung daemon would still carry out a start
 * that the caller had given up, after the permit had ended.
 */
public final class LibvirtSession implements Hypervisor.Session {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtSession.class);
    static final long LIVE = 1;
    private static final long PEER_TO_PEER = 1 << 1;
    private static final long TUNNELLED = 1 << 2;
    private static final long PERSIST_DESTINATION = 1 << 3;
    private static final long UNDEFINE_SOURCE = 1 << 4;
    private static final long PAUSED = 1 << 5;
    static final long UNSAFE = 1 << 9;
    private static final long ABORT_ON_IO_ERROR = 1 << 12;
    private static final long AUTO_CONVERGE = 1 << 13;
    static final long TLS = 1 << 16;

    /**
     * Two of qemu's threads share the main TLS channel. GnuTLS changes a channel's keys after about 64 GiB, which can
     * crash the other thread (qemu issue 1937). Each parallel channel has one thread.
     */
    private static final long PARALLEL = 1 << 17;
    /** Of virDomainShutdownFlagValues. Without a flag libvirt prefers the guest agent, and waits for the guest. */
    private static final int BY_ACPI = 1;

    private static final int BY_GUEST_AGENT = 2;

    private final LibvirtClient connection;
    private final Backups backups;
    private final DomainStart starts;
    private final Map<String, Long> rescannedNs;

    private interface Call<T> {
        T run() throws LibvirtException, IOException;
    }

    private LibvirtSession(
            LibvirtClient connection, Backups backups, FirmwareHome firmware, Map<String, Long> rescannedNs) {
        this.rescannedNs = rescannedNs;
        this.connection = connection;
        this.backups = backups;
        starts = new DomainStart(connection, backups, firmware);
    }

    public static LibvirtSession open(String uri, Backups backups, FirmwareHome firmware, Map<String, Long> rescannedNs)
            throws IOException {
        return call(() -> new LibvirtSession(LibvirtClient.connect(uri), backups, firmware, rescannedNs));
    }

    @Override
    public long start(Hypervisor.Launch launch) throws IOException {
        return call(() -> starts.start(launch));
    }

    @Override
    public Map<String, Hypervisor.Place> locate(Set<String> needs, boolean refresh) {
        return LibvirtPlaces.locate(connection, needs, refresh, rescannedNs);
    }

    @Override
    public void apply(HostAction action) throws IOException {
        DefinitionUpdates updates = new DefinitionUpdates(connection, backups);
        if (action instanceof HostAction.Restore it) {
            restore(it.vm(), it.extras());
        } else if (action instanceof HostAction.RemoveDefinition it) {
            call(() -> starts.remove(it.vm(), it.digest(), Optional.empty()));
        } else if (action instanceof HostAction.AdoptDefinition it) {
            if (with(it.vm(), domain -> updates.adopt(domain, it.source()))) {
                restore(it.vm(), it.source().extrasOrNone());
            }
        } else if (action instanceof HostAction.UpdateDisks it) {
            with(it.vm(), domain -> updates.updateDisks(domain, it.digest(), it.current(), it.pending()));
        } else if (action instanceof HostAction.Receive it) {
            call(() -> starts.receive(it.launch()));
        } else if (action instanceof HostAction.AbortArrival it) {
            abortArrival(it.vm(), it.id());
        } else if (action instanceof HostAction.Release it) {
            call(() -> ArrivedCopy.release(connection, it.vm(), it.mark()));
        } else if (action instanceof HostAction.Discard it) {
            call(() -> ArrivedCopy.discard(connection, it.vm(), it.mark()));
        }
    }

    private void restore(VmId vm, Definition.Extras extras) throws IOException {
        List<String> refused = with(vm, domain -> DomainStart.restore(domain, extras));
        if (!refused.isEmpty()) {
            throw new IOException(String.join("; ", refused) + "; the metadata is in " + backups.keep(vm, "", extras));
        }
    }

    /** Kills the qemu that waits for a migration whose source is gone, if it is still that run and still paused. */
    private void abortArrival(VmId vm, long id) throws IOException {
        if (connection
                .statuses(LibvirtClient.PAUSED)
                .contains(new DomainStatus(vm, (int) id, DomainStatus.State.PAUSED, DomainStatus.BY_MIGRATION))) {
            LOG.info("ending the half-received migration of VM {}, whose source is gone", vm);
            change(vm, Domain::destroy);
        }
    }

    @Override
    public List<String> dropBrokenCheckpoints(VmId vm) throws IOException {
        return with(vm, BrokenCheckpoints::drop);
    }

    @Override
    public void stop(VmId vm, long id, StopMeans means) throws IOException {
        call(() -> connection.with(
                vm,
                domain -> connection.withHandle(vm, handle -> {
                    if (handle.id == id) {
                        stop(domain, handle, means);
                    }
                    return handle;
                })));
    }

    /** Applies one means of stopping a guest. {@code DESTROY} kills its qemu without a shutdown. */
    private static void stop(Domain domain, DomainHandle handle, StopMeans means) throws LibvirtException, IOException {
        switch (means) {
            case POWER_BUTTON -> {
                // The press follows at the next call, when the catalog no longer says that the VM restarts paused.
                if (handle.status().isPaused(DomainStatus.BY_USER)) {
                    domain.resume();
                } else if (handle.status().state() == DomainStatus.State.SUSPENDED) {
                    domain.PMwakeup();
                } else {
                    handle.shutDown(BY_ACPI);
                }
            }
            case GUEST_AGENT -> handle.shutDown(BY_GUEST_AGENT);
            case ABORT_MIGRATION -> domain.abortJob();
            case DESTROY -> domain.destroy();
        }
    }

    @Override
    public void migrate(Handover handover, MigrationRoute route, String address, ConsoleAddresses consoles)
            throws IOException {
        RecoveryCalls.Migrate order = handover.order();
        change(order.vm(), domain -> {
            if (order.limitsOrDefault().maxPauseMs() < Hypervisor.MigrationJob.DEFAULT_PAUSE_MS) {
                domain.migrateSetMaxDowntime(order.limitsOrDefault().maxPauseMs());
            }
            migrate(handover, domain, route, address, consoles);
        });
    }

    /** libvirt deletes the TPM's state on the host that loses the domain, even from a directory that both share. */
    private void migrate(
            Handover handover, Domain domain, MigrationRoute route, String address, ConsoleAddresses consoles)
            throws LibvirtException, IOException {
        VmId vm = handover.vm();
        String uri = route.uri(handover.order().destination(), address);
        DomainDefinition live = DomainDefinition.parse(DomainReader.liveXml(domain));
        if (PausedArrival.mayBe(connection, domain, live)) {
            throw new IOException("the VM may have been paused since its last migration, and qemu would then crash in"
                    + " another one; run virsh resume first");
        }
        Identities identities = Identities.read();
        boolean sharesTpm = FirmwareState.tpmStates(live).anyMatch(identities::isShared);
        boolean isPersistent = domain.isPersistent() == 1;
        prepareDestination(uri, vm, live, isPersistent);
        Snapshots.Names history = Snapshots.names(domain);
        if (!history.snapshots().isEmpty() || !history.checkpoints().isEmpty()) {
            backups.keepIfPossible(vm, DomainReader.storedXml(domain), Snapshots.read(domain, history));
            Snapshots.forget(domain, history);
        }
        long flags = flags(handover.order(), route)
                | (isPersistent ? PERSIST_DESTINATION : 0)
                | (isPersistent && !sharesTpm ? UNDEFINE_SOURCE : 0);
        Map<String, Object> parameters = connections(flags, address, live);
        String stored = DomainReader.storedXml(domain);
        String storedThere = ConsoleXml.moved(stored, consoles);
        if (!storedThere.equals(stored)) {
            parameters.put("persistent_xml", storedThere);
        }
        Set<String> unplugged = new HashSet<>();
        while (true) {
            wake(vm, domain);
            boolean resumes = domain.getInfo().state != DomainInfo.DomainState.VIR_DOMAIN_PAUSED;
            String xml = ConsoleXml.moved(DomainReader.liveXml(domain), consoles);
            parameters.put(
                    "destination_xml",
                    DomainXml.forMigration(xml, sharesTpm, new HandoverXml(handover.mark(), resumes)));
            try {
                if (connection
                        .withHandle(vm, handle -> handle.migrate(uri, parameters, (int) flags))
                        .isEmpty()) {
                    throw new IOException("libvirt has no VM " + vm);
                }
                break;
            } catch (InterruptedIOException e) {
                throw new Hypervisor.Aborted(e);
            } catch (IOException e) {
                if (!unplugRefusedDrive(domain, String.valueOf(e.getMessage()), unplugged)) {
                    throw new IOException(route.explained(String.valueOf(e.getMessage())), e);
                }
            }
        }
        if (isPersistent && sharesTpm) {
            starts.undefine(domain);
        }
    }

    private static long flags(RecoveryCalls.Migrate order, MigrationRoute route) {
        return LIVE
                | PEER_TO_PEER
                | PAUSED
                | ABORT_ON_IO_ERROR
                | AUTO_CONVERGE
                | (order.unsafe() ? UNSAFE : 0)
                | switch (route.memory()) {
                    case TLS -> TLS | PARALLEL;
                    case TUNNELLED -> TUNNELLED;
                    case PLAIN -> 0;
                };
    }

    private static Map<String, Object> connections(long flags, String address, DomainDefinition live) {
        Map<String, Object> parameters = new HashMap<>();
        if ((flags & TUNNELLED) == 0) {
            parameters.put("migrate_uri", "tcp://" + address);
        }
        if ((flags & PARALLEL) != 0) {
            parameters.put("parallel.connections", parallelChannels(live));
        }
        return parameters;
    }

    /**
     * Before 9.0, qemu can crash if one parallel channel fails while another still connects (its commit 93fa9dc2).
     * libvirt tells only the installed version, and a guest may have begun before an upgrade. But no qemu is older
     * than its guest's machine type.
     */
    static int parallelChannels(DomainDefinition live) {
        String machine = Xml.first(live.xml(), "os", "type")
                .map(type -> type.getAttribute("machine"))
                .orElse("");
        return machine.matches("(pc-q35|pc-i440fx|virt)-(9|[1-9]\\d)\\.\\d+") ? 2 : 1;
    }

    /** qemu would wake a sleeping guest in the switch-over, after which libvirt's job never ends. */
    private void wake(VmId vm, Domain domain) throws LibvirtException {
        if (connection.isRun(vm, domain.getID(), status -> status.state() == DomainStatus.State.SUSPENDED)) {
            domain.PMwakeup();
        }
    }

    /** The destination ejects a medium that it lacks, and its qemu then names the USB drive that it refuses. */
    private static boolean unplugRefusedDrive(Domain domain, String error, Set<String> unplugged)
            throws LibvirtException, IOException {
        if (!error.contains("drive property not set")) {
            return false;
        }
        DomainDefinition running = DomainDefinition.parse(domain.getXMLDesc(0));
        for (DomainDisk disk : running.disks()) {
            String alias = disk.alias();
            if (disk.mustHaveMedium()
                    && DiskXml.use(running, disk) == Part.Use.OPTIONAL
                    && Pattern.compile(Pattern.quote(alias) + "[\",]")
                            .matcher(error)
                            .find()
                    && unplugged.add(alias)) {
                LOG.warn(
                        "The drain unplugs USB drive {} of VM {}, because the destination lacks its medium.",
                        disk.target(),
                        domain.getName());
                domain.detachDevice(Xml.print(disk.xml()));
                return true;
            }
        }
        return false;
    }

    /** If libvirt refuses this, the migration gives libvirt's own reason. */
    private void prepareDestination(String uri, VmId vm, DomainDefinition domain, boolean isPersistent)
            throws IOException {
        Set<String> volumes = DiskXml.parts(domain).stream()
                .map(Part::need)
                .filter(need -> need.startsWith(DiskXml.VOLUME))
                .collect(Collectors.toSet());
        try {
            LibvirtClient destination = LibvirtClient.connect(uri);
            try {
                LibvirtPlaces.locate(destination, volumes, true, new HashMap<>());
                new DomainStart(destination, backups, starts.firmware())
                        .clearOtherName(vm, domain.name(), isPersistent);
            } finally {
                destination.disconnect();
            }
        } catch (LibvirtException e) {
            LOG.warn("cannot prepare {} for the migration of VM {}: {}", uri, vm, e.getMessage());
        }
    }

    @Override
    public void close() {
        connection.disconnect();
    }

    private <T> T with(VmId vm, Libvirt.Call<Domain, T> use) throws IOException {
        return call(() -> connection.with(vm, use)).orElseThrow(() -> new IOException("libvirt has no VM " + vm));
    }

    private void change(VmId vm, Libvirt.Action<Domain> action) throws IOException {
        if (!call(() -> connection.change(vm, action))) {
            throw new IOException("libvirt has no VM " + vm);
        }
    }

    private static <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
