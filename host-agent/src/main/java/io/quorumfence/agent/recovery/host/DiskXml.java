package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Reads the parts of a domain's disks, through their whole backing chains. */
final class DiskXml {
    static final String VOLUME = "volume ";
    static final String POOL = "pool ";
    /** Something that the definition itself places, so that no host has to look for it. */
    static final String DEVICE = "device ";

    private DiskXml() {}

    static List<Part> parts(Element domain) {
        return Xml.all(domain, "devices", "disk")
                .flatMap(disk -> parts(domain, disk).stream())
                .toList();
    }

    private static List<Part> parts(Element domain, Element disk) {
        List<Part> parts = new ArrayList<>();
        Use use = use(domain, disk);
        layer(disk, use, use.writesDisk() ? Use.BACKING : use, parts);
        return parts;
    }

    /** The needs of the disks that the domain writes. */
    static List<String> written(Element domain) {
        return Xml.all(domain, "devices", "disk")
                .flatMap(disk -> written(domain, disk).stream())
                .toList();
    }

    static List<String> written(Element domain, Element disk) {
        return parts(domain, disk).stream()
                .filter(part -> part.use().writesDisk())
                .map(Part::need)
                .toList();
    }

    /** qemu accepts no USB drive without a medium. */
    static boolean mustHaveMedium(Element disk) {
        return Xml.attribute(disk, "target", "bus").equals("usb");
    }

    /** The copy or active commit that may switch a disk; empty if there is none. */
    static String blockJob(Element domain) {
        return Xml.all(domain, "devices", "disk")
                .flatMap(disk -> Xml.all(disk, "mirror")
                        .map(job -> "a block " + job.getAttribute("job").replace("active-", "") + " of "
                                + Xml.attribute(disk, "target", "dev")))
                .findFirst()
                .orElse("");
    }

    static boolean isRemovable(Element disk) {
        return Set.of("cdrom", "floppy").contains(disk.getAttribute("device"));
    }

    /** The part that a source element names. */
    static Optional<Part> source(Element source, Use use) {
        String path = source.getAttribute("file") + source.getAttribute("dev") + source.getAttribute("dir");
        if (path.startsWith("/")) {
            return Optional.of(Part.of(Part.PATH + path, use));
        }
        if (source.hasAttribute("volume")) {
            return Optional.of(
                    Part.of(VOLUME + source.getAttribute("pool") + "/" + source.getAttribute("volume"), use));
        }
        if (source.hasAttribute("protocol")) {
            String snapshot = Xml.attribute(source, "snapshot", "name");
            String name = source.getAttribute("name") + (snapshot.isEmpty() ? "" : "@" + snapshot);
            String protocol = source.getAttribute("protocol");
            return Optional.of(new Part(
                    DEVICE + protocol + ":" + name,
                    use,
                    use.needsIdentity() ? networkIds(protocol, source, name) : List.of()));
        }
        // NVMe, vhost-user and whatever libvirt adds later.
        return source.hasAttribute("type") || !path.isEmpty()
                ? Optional.of(
                        Part.of(DEVICE + source.getAttribute("type") + " " + path + source.getAttribute("path"), use))
                : Optional.empty();
    }

    /** One id for each server. A server on this host serves something local, unless it is one of a cluster. */
    static List<String> networkIds(String protocol, Element source, String name) {
        boolean isCluster = Set.of("rbd", "gluster", "sheepdog").contains(protocol);
        List<String> servers = Xml.all(source, "host")
                .map(host -> host.getAttribute("name"))
                .filter(server -> isCluster || Identities.isRemote(server))
                .toList();
        return (servers.isEmpty() && isCluster ? Stream.of("") : servers.stream())
                .map(server -> protocol + " " + server + "/" + name)
                .collect(Collectors.toList());
    }

    private static void layer(Element layer, Use use, Use below, List<Part> parts) {
        Xml.all(layer, "source").forEach(source -> {
            source(source, use).ifPresent(parts::add);
            if (source.hasAttribute("pool")) {
                parts.add(Part.of(POOL + source.getAttribute("pool"), use.needsIdentity() ? Use.PRESENT : use));
            }
            Xml.all(source, "dataStore").forEach(data -> layer(data, use, below, parts));
        });
        Xml.all(layer, "backingStore").forEach(next -> layer(next, below, below, parts));
    }

    static Use use(Element domain, Element disk) {
        boolean isReadOnly = Xml.first(disk, "readonly").isPresent();
        if (isRemovable(disk) && isReadOnly) {
            boolean isOptional = Xml.attribute(disk, "source", "startupPolicy").equals("optional");
            return !isOptional && bootsFrom(domain, disk) ? Use.AS_AT_HOME : Use.OPTIONAL;
        }
        if (isReadOnly) {
            return Use.PRESENT;
        }
        return Xml.first(disk, "shareable").isPresent() ? Use.SHARED_DISK : Use.DISK;
    }

    /** A boot list means the first drive of each kind. If it names a hard disk too, the guest boots from that. */
    private static boolean bootsFrom(Element domain, Element disk) {
        String kind = disk.getAttribute("device");
        List<String> order = Xml.all(domain, "os", "boot")
                .map(boot -> boot.getAttribute("dev"))
                .toList();
        boolean isFirstDrive = Xml.all(domain, "devices", "disk")
                .filter(other -> other.getAttribute("device").equals(kind))
                .limit(1)
                .anyMatch(disk::isSameNode);
        return (isFirstDrive && order.indexOf(kind.equals("floppy") ? "fd" : "cdrom") == 0 && !order.contains("hd"))
                || Xml.attribute(disk, "boot", "order").equals("1")
                || Xml.all(domain, "devices", "disk").allMatch(DiskXml::isRemovable);
    }
}
