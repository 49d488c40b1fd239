package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.vm.host.firmware.FirmwareState;
import io.quorumfence.agent.vm.host.image.BackupJobs;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.host.port.Hypervisor.Description;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.agent.vm.host.xml.BalloonXml;
import io.quorumfence.agent.vm.host.xml.BootXml;
import io.quorumfence.agent.vm.host.xml.DeviceXml;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;

/** What libvirt last said about one domain. It parses the XML only when that has changed. One thread uses it. */
public final class DomainReader {
    private static final int XML_SECURE = 1;
    private static final int XML_INACTIVE = 2;
    private static final int XML_MIGRATABLE = 8;
    private static final Path ROOT = Path.of("/");

    /**
     * @param running only this form shows the backing files that libvirt found in the images, and block jobs
     * @param started the form in which another host can start it
     */
    private record Texts(String running, String started, String persistent, Snapshots.Names history) {}

    private record Parsed(
            Texts texts,
            String start,
            Definition.Extras history,
            List<Part> parts,
            List<Part> firmware,
            VmProfile profile,
            String job,
            List<RbdLock> locks,
            Optional<BalloonXml> balloon) {}

    private final FirmwareState firmware;
    private @Nullable Parsed parsed;
    private Optional<Stored> stored = Optional.empty();
    private String persistent = "";
    private String variables = "";
    private boolean autostart;
    private Optional<Long> usedMiB = Optional.empty();
    private Set<String> backupFiles = Set.of();
    /** Each is read before libvirt is asked, so that a change in between counts as one that the answer lacks. */
    private List<WatchedFile> storedFiles = List.of();

    private List<WatchedFile> runFiles = List.of();

    public DomainReader(FileSeal seal) {
        firmware = new FirmwareState(seal);
    }

    static String liveXml(Domain domain) throws LibvirtException {
        return DomainXml.withoutArrivalMark(domain.getXMLDesc(XML_SECURE | XML_MIGRATABLE));
    }

    /** Empty for a transient domain. */
    public static String storedXml(Domain domain) throws LibvirtException {
        return domain.isPersistent() == 1
                ? DomainXml.withoutArrivalMark(domain.getXMLDesc(XML_SECURE | XML_MIGRATABLE | XML_INACTIVE))
                : "";
    }

    /** Empty for an empty text. */
    public static String digest(String xml) {
        return xml.isEmpty() ? "" : Sha256.hex(xml).substring(0, 32);
    }

    public Optional<Stored> stored() {
        return stored;
    }

    /** The file of its UEFI variables, as far as that is known; empty for none. */
    public String variables() {
        return variables;
    }

    public boolean autostart() {
        return autostart;
    }

    public void readStored(Domain domain, boolean isActive) throws LibvirtException, IOException {
        WatchedFile file = WatchedFiles.definition(ROOT, domain.getName());
        String xml = storedXml(domain);
        storedFiles = xml.isEmpty() ? List.of() : List.of(file);
        autostart = !xml.isEmpty() && domain.getAutostart();
        boolean isSaved = !xml.isEmpty() && !isActive && domain.hasManagedSaveImage() == 1;
        if (xml.isEmpty()) {
            stored = Optional.empty();
        } else if (!xml.equals(persistent)
                || stored.isEmpty()
                || stored.get().saved() != isSaved
                || stored.get().autostart() != autostart) {
            DomainDefinition definition = DomainDefinition.parse(xml);
            variables = FirmwareState.variables(definition);

            String name = domain.getName();
            stored = Optional.of(new Stored(name, digest(xml), DiskXml.written(definition), isSaved, autostart));
        }
        persistent = xml;
    }

    /** Call {@link #readStored} first. */
    public void readDescription(Domain domain, HostVms.Vm vm, Mounts mounts) throws LibvirtException, IOException {
        boolean isActive = vm.isActive();
        runFiles = isActive ? WatchedFiles.run(ROOT, vm.name()) : List.of();
        backupFiles = isActive ? BackupJobs.files(domain) : Set.of();
        Texts texts = isActive
                ? new Texts(vm.xml(), liveXml(domain), persistent, Snapshots.names(domain))
                : new Texts(persistent, persistent, persistent, Snapshots.names(domain));
        parsed = parsed != null && parsed.texts.equals(texts) ? parsed : parse(domain, texts, mounts);
    }

    private Parsed parse(Domain domain, Texts texts, Mounts mounts) throws LibvirtException, IOException {
        DomainDefinition running = DomainDefinition.parse(BootXml.asStored(texts.running, persistent));
        String start = DomainXml.withStoredCpuMode(BootXml.asStored(texts.started, persistent), persistent);
        DomainDefinition started = DomainDefinition.parse(start);
        variables = FirmwareState.variables(running);
        List<Part> disks = DiskXml.parts(running);
        if (!written(disks).equals(written(DiskXml.parts(started)))) {
            throw new IOException("its disks changed while it was read");
        }
        List<Part> parts = Stream.of(
                        disks,
                        DeviceXml.parts(started.xml(), running.xml()),
                        DomainXml.policyParts(started, persistent))
                .flatMap(List::stream)
                .distinct()
                .toList();
        return new Parsed(
                texts,
                start,
                Snapshots.read(domain, texts.history),
                parts,
                FirmwareState.places(running),
                DomainXml.profile(started, persistent, parts, mounts),
                DiskXml.blockJob(running),
                RbdLock.of(running),
                BalloonXml.of(running, persistent));
    }

    public List<RbdLock> locks() {
        return parsed == null ? List.of() : parsed.locks;
    }

    /** The latest description, with the firmware state as it is now. */
    public Optional<Description> describe(boolean isActive, boolean isPaused, Identities identities) {
        return Optional.ofNullable(parsed).map(known -> {
            FirmwareState.Reading state = firmware.read(known.firmware, identities, isActive);
            Definition.Extras extras = new Definition.Extras(
                    autostart, state.files(), known.history.snapshots(), known.history.checkpoints(), false);
            List<Part> parts = new ArrayList<>(known.parts);
            parts.addAll(state.parts());
            if (isActive && known.balloon.filter(BalloonXml::isUnconfirmed).isPresent()) {
                // A process that has just been killed has no size, and libvirt may still list it.
                usedMiB = QemuUsage.of(known.profile.name())
                        .map(QemuUsage::usedMiB)
                        .or(() -> usedMiB);
            }
            known.balloon.ifPresent(balloon -> parts.add(balloon.part(usedMiB)));
            return new Description(
                    new Definition(known.start, known.texts.persistent, isPaused, extras),
                    known.profile,
                    List.copyOf(parts),
                    stored.map(Stored::digest).orElse(""),
                    known.job,
                    backupFiles,
                    Stream.of(storedFiles, runFiles, firmware.watched(state.files()))
                            .flatMap(List::stream)
                            .toList());
        });
    }

    private static List<Part> written(List<Part> disks) {
        return disks.stream().filter(part -> part.use().writesDisk()).toList();
    }
}
