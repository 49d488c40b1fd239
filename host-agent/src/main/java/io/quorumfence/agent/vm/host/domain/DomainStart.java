package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.firmware.FirmwareHome;
import io.quorumfence.agent.vm.host.firmware.FirmwareInstall;
import io.quorumfence.agent.vm.host.image.DeadLockHolders;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Launch;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a domain from the catalog, and removes definitions, without deleting anything that the VM needs. */
public record DomainStart(LibvirtClient connection, Backups backups, FirmwareHome firmware) {
    private static final Logger LOG = LoggerFactory.getLogger(DomainStart.class);
    private static final int START_PAUSED = 1;
    private static final int SNAPSHOTS_METADATA = 1 << 1;
    private static final int KEEP_NVRAM = 1 << 3;
    private static final int CHECKPOINTS_METADATA = 1 << 4;

    /** The definition is stored first, so that the VM does not vanish from libvirt when its owner next stops it. */
    long start(Launch launch) throws LibvirtException, IOException {
        Definition definition = launch.definition();
        requireAsExpected(launch);
        if (launch.keepsStored()
                && connection
                        .with(launch.vm(), domain -> domain.hasManagedSaveImage() == 1)
                        .orElse(false)) {
            if (launch.resumes()) {
                return resume(launch.vm());
            }
            setSavedImageAside(launch.vm());
        }
        return install(launch, !definition.persistent().isEmpty(), vm -> {
            DeadLockHolders holders = launch.lastEnd() != Hypervisor.LastEnd.STOP
                    ? DeadLockHolders.evict(
                            connection, definition.live(), launch.lastEnd() == Hypervisor.LastEnd.FAILURE_HERE)
                    : new DeadLockHolders(List.of(), 0);
            try {
                return create(DomainXml.without(definition.live(), launch.ejected()), definition.paused());
            } finally {
                holders.awaitLooks();
            }
        });
    }

    /** The autostart follows the firmware state, or a host that fails in between would boot the VM without it. */
    VmId receive(Launch launch) throws LibvirtException, IOException {
        requireAsExpected(launch);
        return install(launch, true, vm -> {
            List<String> refused = connection
                    .with(vm, domain -> restore(domain, launch.definition().extrasOrNone()))
                    .orElseThrow(() -> new IOException("the VM was just undefined"));
            if (!refused.isEmpty()) {
                throw new IOException(String.join("; ", refused));
            }
            return vm;
        });
    }

    private void requireAsExpected(Launch launch) throws LibvirtException, IOException {
        if (!isAsExpected(launch.vm(), launch.stored())) {
            throw new Hypervisor.NotReady("the VM was just started or edited on this host");
        }
    }

    /** Puts the definition and the firmware state in place, and takes both back if the work that follows fails. */
    private <T> T install(Launch launch, boolean isPersistent, Libvirt.Call<VmId, T> work)
            throws LibvirtException, IOException {
        VmId vm = launch.vm();
        Definition definition = launch.definition();
        boolean defines = isPersistent && !launch.keepsStored();
        Optional<Definition> replaced =
                launch.keepsStored() ? Optional.empty() : remove(vm, launch.stored(), Optional.of(definition));
        FirmwareInstall installed = new FirmwareInstall();
        try {
            if (defines) {
                connection.domainDefineXML(definition.persistent()).free();
            }
            firmware.put(installed, vm, definition.extrasOrNone().firmware(), launch.firmware());
            return work.on(vm);
        } catch (LibvirtException | IOException e) {
            undo(vm, installed, defines, replaced);
            throw e;
        }
    }

    private long resume(VmId vm) throws LibvirtException, IOException {
        connection.with(vm, Domain::create);
        return connection.with(vm, Domain::getID).orElseThrow(() -> new IOException("the VM was just undefined"));
    }

    /** libvirt would keep it through this run, and the next {@code virsh start} would restore it over newer disks. */
    private void setSavedImageAside(VmId vm) throws LibvirtException, IOException {
        connection.with(vm, domain -> {
            Path backup = backups.keep(vm, DomainReader.storedXml(domain), Definition.Extras.NONE);
            Backups.takeSavedImage(domain.getName(), backup);
            LOG.info("the saved image of VM {} is now in {}", vm, backup);
            return domain.managedSaveRemove();
        });
    }

    /** Returns libvirt's reasons for what it refused. */
    public static List<String> restore(Domain domain, Definition.Extras extras) throws LibvirtException, IOException {
        if (extras.autostart() && domain.isPersistent() == 1) {
            domain.setAutostart(true);
        }
        return Snapshots.define(domain, extras);
    }

    private long create(String xml, boolean paused) throws LibvirtException, IOException {
        Domain domain = connection.domainCreateXML(
                DomainXml.keepingTpmState(DomainXml.withoutArrivalMark(xml)), paused ? START_PAUSED : 0);
        return Libvirt.using(domain, Domain::free, Domain::getID);
    }

    /**
     * Returns what it has removed.
     *
     * @param next the definition that takes its place
     */
    Optional<Definition> remove(VmId vm, String digest, Optional<Definition> next)
            throws LibvirtException, IOException {
        if (!isAsExpected(vm, digest)) {
            return Optional.empty();
        }
        return connection.with(vm, domain -> {
            String xml = DomainReader.storedXml(domain);
            Definition.Extras history = Snapshots.read(domain, Snapshots.names(domain));
            Definition.Extras extras = new Definition.Extras(
                    domain.getAutostart(), List.of(), history.snapshots(), history.checkpoints(), false);
            Definition old = new Definition(xml, xml, false, extras);
            boolean isSaved = domain.hasManagedSaveImage() == 1;
            if (!isSaved && next.filter(other -> includes(other, old)).isPresent()) {
                backups.keepIfPossible(vm, xml, extras);
            } else {
                Path backup = backups.keep(vm, xml, extras);
                if (isSaved) {
                    Backups.takeSavedImage(domain.getName(), backup);
                }
                LOG.info("the old definition of VM {} is now in {}", vm, backup);
            }
            undefine(domain);
            return old;
        });
    }

    private static boolean includes(Definition next, Definition old) {
        Definition.Extras has = next.extrasOrNone();
        Definition.Extras had = old.extrasOrNone();
        return next.persistent().equals(old.persistent())
                && (has.autostart() || !had.autostart())
                && has.snapshots().containsAll(had.snapshots())
                && has.checkpoints().containsAll(had.checkpoints());
    }

    /**
     * libvirt receives no VM that it has stored under another name. The connection may be to another host, so a
     * definition with a saved image stays.
     *
     * @param isReplaced the VM brings a stored definition. Otherwise this one is renamed
     */
    void clearOtherName(VmId vm, String name, boolean isReplaced) throws LibvirtException, IOException {
        String xml = connection
                .with(
                        vm,
                        domain -> domain.getName().equals(name) || domain.hasManagedSaveImage() == 1
                                ? ""
                                : DomainReader.storedXml(domain))
                .orElse("");
        Optional<Definition> old =
                xml.isEmpty() ? Optional.empty() : remove(vm, DomainReader.digest(xml), Optional.empty());
        if (old.isPresent() && !isReplaced) {
            try {
                connection.domainDefineXML(DomainXml.named(xml, name)).free();
            } catch (LibvirtException e) {
                undo(vm, new FirmwareInstall(), false, old);
                throw e;
            }
            connection.with(vm, domain -> restore(domain, old.get().extrasOrNone()));
        }
    }

    /** Deletes the stored definition. UEFI variables and TPM state stay, because other hosts may share them. */
    void undefine(Domain domain) throws LibvirtException, IOException {
        String xml = DomainReader.storedXml(domain);
        String keeping = DomainXml.keepingTpmState(xml);
        if (!keeping.equals(xml)) {
            connection.domainDefineXML(keeping).free();
        }
        // With firmware='efi' a domain has variables that its stored XML does not name.
        boolean isUefi = xml.contains("<nvram") || xml.contains("<loader") || xml.contains(" firmware=");
        boolean hasCheckpoints = !Snapshots.names(domain).checkpoints().isEmpty();
        domain.undefine(SNAPSHOTS_METADATA | (hasCheckpoints ? CHECKPOINTS_METADATA : 0) | (isUefi ? KEEP_NVRAM : 0));
    }

    private boolean isAsExpected(VmId vm, String digest) throws LibvirtException, IOException {
        return connection
                .with(
                        vm,
                        domain -> domain.isActive() == 0
                                && DomainReader.digest(DomainReader.storedXml(domain))
                                        .equals(digest))
                .orElse(digest.isEmpty());
    }

    /** Only if libvirt says that the VM is not active: after a lost connection it may be starting. */
    private void undo(VmId vm, FirmwareInstall installed, boolean wasDefined, Optional<Definition> replaced) {
        try {
            if (connection.with(vm, domain -> domain.isActive() == 1).orElse(false)) {
                return;
            }
            installed.undo();
            if (wasDefined) {
                connection.change(vm, this::undefine);
            }
            if (replaced.isPresent()) {
                connection.domainDefineXML(replaced.get().persistent()).free();
                connection.with(vm, domain -> restore(domain, replaced.get().extrasOrNone()));
            }
        } catch (LibvirtException | IOException e) {
            LOG.warn("cannot clean up after the failed start of VM {}: {}", vm, e.getMessage());
        }
    }
}
