package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Lists a domain's images, with their backing chains, so that the VM is placed only on a host that has them all. */
public final class DiskXml {
    public static final String VOLUME = "volume ";
    public static final String POOL = "pool ";
    /** Something that the definition itself places, so that no host has to look for it. */
    public static final String DEVICE = "device ";

    private DiskXml() {}

    public static List<Part> parts(DomainDefinition domain) {
        return domain.disks().stream()
                .flatMap(disk -> parts(domain, disk).stream())
                .toList();
    }

    private static List<Part> parts(DomainDefinition domain, DomainDisk disk) {
        List<Part> parts = new ArrayList<>();
        Use ofDisk = use(domain, disk);
        for (DomainDisk.Image image : disk.chain()) {
            Use use = image.isBacking() && ofDisk.writesDisk() ? Use.BACKING : ofDisk;
            part(image, use).ifPresent(parts::add);
            if (!image.pool().isEmpty()) {
                parts.add(Part.of(POOL + image.pool(), use.needsIdentity() ? Use.PRESENT : use));
            }
        }
        return parts;
    }

    /** The needs of the disks that the domain writes. */
    public static List<String> written(DomainDefinition domain) {
        return domain.disks().stream().flatMap(disk -> written(disk).stream()).toList();
    }

    public static List<String> written(DomainDisk disk) {
        return disk.chain().stream().filter(disk::writes).flatMap(DiskXml::need).toList();
    }

    static Stream<String> need(DomainDisk.Image image) {
        return part(image, Use.PRESENT).map(Part::need).stream();
    }

    /** The copy or active commit that may switch a disk; empty if there is none. */
    public static String blockJob(DomainDefinition domain) {
        return domain.disks().stream()
                .flatMap(disk -> disk.job().stream()
                        .map(job -> "a block " + job.replace("active-", "") + " of " + disk.target()))
                .findFirst()
                .orElse("");
    }

    public static Optional<Part> part(DomainDisk.Image image, Use use) {
        String path = image.path();
        Element source = image.xml();
        if (path.startsWith("/")) {
            return Optional.of(Part.of(Part.PATH + path, use));
        }
        if (!image.volume().isEmpty()) {
            return Optional.of(Part.of(VOLUME + image.pool() + "/" + image.volume(), use));
        }
        if (!image.protocol().isEmpty()) {
            String name = image.name() + (image.snapshot().isEmpty() ? "" : "@" + image.snapshot());
            List<String> ids = use.needsIdentity() ? networkIds(image.protocol(), source, name) : List.of();
            return Optional.of(new Part(DEVICE + image.protocol() + ":" + name, use, ids));
        }
        // NVMe, vhost-user and whatever libvirt adds later.
        return source.hasAttribute("type") || !path.isEmpty()
                ? Optional.of(
                        Part.of(DEVICE + source.getAttribute("type") + " " + path + source.getAttribute("path"), use))
                : Optional.empty();
    }

    /** One id for each server. A server on this host serves something local, unless it is one of a cluster. */
    public static List<String> networkIds(String protocol, Element source, String name) {
        boolean isCluster = Set.of("rbd", "gluster", "sheepdog").contains(protocol);
        List<String> servers = Xml.all(source, "host")
                .filter(host -> isCluster || Identities.isRemote(host.getAttribute("name")))
                .map(host -> host.getAttribute("name") + port(protocol, host))
                .toList();
        return (servers.isEmpty() && isCluster ? Stream.of("") : servers.stream())
                .map(server -> protocol + " " + server + "/" + name)
                .collect(Collectors.toList());
    }

    /** An NBD export need not have a name, and then only its port tells it from the server's others. */
    private static String port(String protocol, Element host) {
        String port = host.getAttribute("port");
        return protocol.equals("nbd") && !port.isEmpty() && !port.equals("10809") ? ":" + port : "";
    }

    public static Use use(DomainDefinition domain, DomainDisk disk) {
        if (disk.isRemovable() && disk.isReadOnly()) {
            boolean isOptional =
                    Xml.attribute(disk.xml(), "source", "startupPolicy").equals("optional");
            return !isOptional && bootsFrom(domain, disk) ? Use.AS_AT_HOME : Use.OPTIONAL;
        }
        if (disk.isReadOnly()) {
            return Use.PRESENT;
        }
        return disk.isShareable() ? Use.SHARED_DISK : Use.DISK;
    }

    /** A boot list means the first drive of each kind. If it names a hard disk too, the guest boots from that. */
    private static boolean bootsFrom(DomainDefinition domain, DomainDisk disk) {
        String kind = disk.device();
        List<String> order = Xml.all(domain.xml(), "os", "boot")
                .map(boot -> boot.getAttribute("dev"))
                .toList();
        boolean isFirstDrive = domain.disks().stream()
                .filter(other -> other.device().equals(kind))
                .limit(1)
                .anyMatch(disk::equals);
        return (isFirstDrive && order.indexOf(kind.equals("floppy") ? "fd" : "cdrom") == 0 && !order.contains("hd"))
                || Xml.attribute(disk.xml(), "boot", "order").equals("1")
                || domain.fixedDisks().isEmpty();
    }
}
