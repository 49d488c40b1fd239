package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.host.DomainDefinition;
import io.quorumfence.agent.host.DomainDisk;
import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.host.MigrationRoute;
import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Xml;
import io.quorumfence.agent.recovery.host.firmware.FirmwareHome;
import io.quorumfence.agent.recovery.host.firmware.FirmwareState;
import io.quorumfence.agent.recovery.host.xml.DiskXml;
import io.quorumfence.agent.recovery.host.xml.DomainXml;
import io.quorumfence.agent.recovery.host.xml.HandoverXml;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.io.IOException;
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
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does one job with libvirt. The connection has no keepalive on purpose: a hung daemon would still carry out a start
 * that the caller had given up, after the permit had ended.
 */
public final class LibvirtSession implements Hypervisor.Session {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtSession.class);
    private static final long LIVE = 1;
    private static final long PEER_TO_PEER = 1 << 1;
    private static final long TUNNELLED = 1 << 2;
    private static final long PERSIST_DESTINATION = 1 << 3;
    private static final long UNDEFINE_SOURCE = 1 << 4;
    private static final long PAUSED = 1 << 5;
    private static final long UNSAFE = 1 << 9;
    private static final long ABORT_ON_IO_ERROR = 1 << 12;
    private static final long AUTO_CONVERGE = 1 << 13;
    private static final long TLS = 1 << 16;

    /**
     * Two of qemu's threads share the main TLS channel. GnuTLS changes a channel's keys after about 64 GiB, which can
     * crash the other thread (qemu issue 1937). Each parallel channel has one thread.
     */
    private static final long PARALLEL = 1 << 17;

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
    public long start(Definition definition) throws IOException {
        if (!definition.persistent().isEmpty()) {
            call(() -> connection.domainDefineXML(definition.persistent()).free());
        }
        return call(() -> starts.create(definition.live(), definition.paused()));
    }

    @Override
    public long start(Hypervisor.Launch launch) throws IOException {
        return call(() -> starts.start(launch));
    }

    @Override
    public void receive(Hypervisor.Launch launch) throws IOException {
        call(() -> {
            starts.receive(launch);
            return launch;
        });
    }

    @Override
    public Map<String, Hypervisor.Place> locate(Set<String> needs, boolean refresh) {
        return LibvirtPlaces.locate(connection, needs, refresh, rescannedNs);
    }

    @Override
    public void remove(VmId vm, String digest) throws IOException {
        call(() -> starts.remove(vm, digest, Optional.empty()));
    }

    @Override
    public void restore(VmId vm, Definition.Extras extras) throws IOException {
        List<String> refused = with(vm, domain -> DomainStart.restore(domain, extras));
        if (!refused.isEmpty()) {
            throw new IOException(String.join("; ", refused) + "; the metadata is in " + backups.keep(vm, "", extras));
        }
    }

    @Override
    public void adopt(VmId vm, Definition source) throws IOException {
        if (with(vm, domain -> new DefinitionUpdates(connection, backups).adopt(domain, source))) {
            restore(vm, source.extrasOrNone());
        }
    }

    @Override
    public void updateDisks(VmId vm, String digest, Definition current, List<String> pending) throws IOException {
        with(vm, domain -> new DefinitionUpdates(connection, backups).updateDisks(domain, digest, current, pending));
    }

    @Override
    public List<String> dropBrokenCheckpoints(VmId vm) throws IOException {
        return with(vm, BrokenCheckpoints::drop);
    }

    @Override
    public void stop(VmId vm, long id, Hypervisor.StopMeans means) throws IOException {
        DomainStop.apply(connection, vm, id, means);
    }

    @Override
    public void abortArrival(VmId vm, long id) throws IOException {
        if (connection
                .statuses(LibvirtClient.PAUSED)
                .contains(new DomainStatus(vm, (int) id, DomainStatus.State.PAUSED, DomainStatus.BY_MIGRATION))) {
            LOG.info("ending the half-received migration of VM {}, whose source is gone", vm);
            with(vm, domain -> {
                domain.destroy();
                return domain;
            });
        }
    }

    @Override
    public void release(VmId vm, Handover.Mark mark) throws IOException {
        call(() -> {
            ArrivedCopy.release(connection, vm, mark);
            return mark;
        });
    }

    @Override
    public void discard(VmId vm, Handover.Mark mark) throws IOException {
        call(() -> {
            ArrivedCopy.discard(connection, vm, mark);
            return mark;
        });
    }

    @Override
    public void migrate(Handover handover, MigrationRoute route, String address) throws IOException {
        RecoveryCalls.Migrate order = handover.order();
        long options = (order.unsafe() ? UNSAFE : 0)
                | switch (route.memory()) {
                    case TLS -> TLS | PARALLEL;
                    case TUNNELLED -> TUNNELLED;
                    case PLAIN -> 0;
                };
        with(order.vm(), domain -> {
            try {
                if (order.limitsOrDefault().maxPauseMs() < Hypervisor.MigrationJob.DEFAULT_PAUSE_MS) {
                    domain.migrateSetMaxDowntime(order.limitsOrDefault().maxPauseMs());
                }
                migrate(handover, domain, route.uri(order.destination(), address), address, options);
            } catch (LibvirtException e) {
                throw e.getError().getCode() == ErrorNumber.VIR_ERR_OPERATION_ABORTED
                        ? new Hypervisor.Aborted(e)
                        : new IOException(route.explained(String.valueOf(e.getMessage())), e);
            }
            return domain;
        });
    }

    /** libvirt deletes the TPM's state on the host that loses the domain, even from a directory that both share. */
    private void migrate(Handover handover, Domain domain, String uri, String address, long options)
            throws LibvirtException, IOException {
        VmId vm = handover.vm();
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
        long flags = LIVE
                | PEER_TO_PEER
                | PAUSED
                | ABORT_ON_IO_ERROR
                | AUTO_CONVERGE
                | options
                | (isPersistent ? PERSIST_DESTINATION : 0)
                | (isPersistent && !sharesTpm ? UNDEFINE_SOURCE : 0);
        Set<String> unplugged = new HashSet<>();
        while (true) {
            try {
                boolean resumes = domain.getInfo().state != DomainInfo.DomainState.VIR_DOMAIN_PAUSED;
                String xml = DomainXml.forMigration(
                        DomainReader.liveXml(domain), sharesTpm, new HandoverXml(handover.mark(), resumes));
                domain.migrateToURI(uri, (flags & TUNNELLED) != 0 ? null : "tcp://" + address, xml, flags, null, 0);
                break;
            } catch (LibvirtException e) {
                if (!unplugRefusedDrive(domain, String.valueOf(e.getMessage()), unplugged)) {
                    throw e;
                }
            }
        }
        if (isPersistent && sharesTpm) {
            starts.undefine(domain);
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

    private static <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
