package io.quorumfence.agent.libvirt;

import static io.quorumfence.agent.libvirt.Xml.all;
import static io.quorumfence.agent.libvirt.Xml.attribute;
import static io.quorumfence.agent.libvirt.Xml.first;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.w3c.dom.Element;

/**
 * A drive of a domain, from which recovery learns which images another host needs, and the disk watch which to check. A
 * text that the definition does not give is empty.
 *
 * @param device disk, lun, cdrom or floppy
 * @param alias its name in libvirt's events
 * @param job the copy or active commit that may switch its image
 * @param chain from the top down; without the destination of a copy, which the guest can do without
 */
public record DomainDisk(
        Element xml,
        String device,
        String target,
        String alias,
        String cache,
        boolean isReadOnly,
        boolean isShareable,
        boolean isTransient,
        Optional<String> job,
        List<Image> chain) {
    /** The modes in which qemu opens an image with O_DIRECT. */
    private static final Set<String> UNCACHED = Set.of("none", "directsync");

    /** Finds the path of a volume in a storage pool; empty if libvirt does not tell it. */
    public interface Volumes {
        Optional<String> path(String pool, String volume);
    }

    /**
     * One source element.
     *
     * @param type of the element around it, such as file or network
     * @param path of a file, device or directory
     * @param name on a server that speaks the protocol
     */
    public record Image(
            Element xml,
            String type,
            boolean isBacking,
            String path,
            String pool,
            String volume,
            String protocol,
            String name,
            String snapshot) {
        public static Image of(Element source, boolean isBacking) {
            return new Image(
                    source,
                    ((Element) source.getParentNode()).getAttribute("type"),
                    isBacking,
                    source.getAttribute("file") + source.getAttribute("dev") + source.getAttribute("dir"),
                    source.getAttribute("pool"),
                    source.getAttribute("volume"),
                    source.getAttribute("protocol"),
                    source.getAttribute("name"),
                    attribute(source, "snapshot", "name"));
        }

        /** Empty for a vhost device, and for what qemu reaches over its own socket, such as a volume in direct mode. */
        public Optional<String> hostPath(Volumes volumes) {
            boolean isPooled = !volume.isEmpty() && !xml.getAttribute("mode").equals("direct");
            return (isPooled ? volumes.path(pool, volume) : Optional.of(path))
                    .filter(found -> found.startsWith("/") && !type.startsWith("vhost"));
        }
    }

    static DomainDisk of(Element disk) {
        return new DomainDisk(
                disk,
                disk.getAttribute("device"),
                attribute(disk, "target", "dev"),
                attribute(disk, "alias", "name"),
                attribute(disk, "driver", "cache"),
                first(disk, "readonly").isPresent(),
                first(disk, "shareable").isPresent(),
                first(disk, "transient").isPresent(),
                first(disk, "mirror").map(mirror -> mirror.getAttribute("job")),
                List.copyOf(images(disk, false)));
    }

    private static List<Image> images(Element layer, boolean isBacking) {
        List<Image> chain = new ArrayList<>();
        for (Element source : all(layer, "source").toList()) {
            chain.add(Image.of(source, isBacking));
            first(source, "dataStore").ifPresent(data -> chain.addAll(images(data, isBacking)));
        }
        first(layer, "backingStore").ifPresent(next -> chain.addAll(images(next, true)));
        return chain;
    }

    public boolean isRemovable() {
        return device.equals("cdrom") || device.equals("floppy");
    }

    /** qemu accepts no USB drive without a medium. */
    public boolean mustHaveMedium() {
        return attribute(xml, "target", "bus").equals("usb");
    }

    public boolean writes(Image image) {
        return !isReadOnly && !image.isBacking();
    }

    /**
     * Whether the guest's writes can outlive qemu in this host's page cache. The cache of a network image ends with the
     * process, and a backing image gets those writes only during an active commit.
     */
    public boolean isCached(Volumes volumes) {
        boolean commits = job.equals(Optional.of("active-commit"));
        return !UNCACHED.contains(cache)
                && chain.stream()
                        .anyMatch(image -> (commits || writes(image))
                                && image.hostPath(volumes).isPresent());
    }
}
