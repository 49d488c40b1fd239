package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.VmTraits;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/** Reads libvirt's description of a domain. Any thread. */
final class DomainTraits {
    /** A CD that is lost stops no guest. */
    private static final Set<String> DISKS = Set.of("disk", "lun");

    /** Hardware or another process serves these. A path in their source is a socket or a character device. */
    private static final Set<String> PASSED_THROUGH = Set.of("nvme", "vhostuser", "vhostvdpa");

    /** Nothing that was written waits in the host: the same two that libvirt takes for safe to migrate. */
    private static final Set<String> UNCACHED = Set.of("none", "directsync");

    /** Of the element {@code <qf:vm class="..."/>} below {@code <metadata>}. */
    private static final String NAMESPACE = "urn:quorumfence:vm:1";

    private static final XMLInputFactory READERS = XMLInputFactory.newInstance();

    static {
        READERS.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        READERS.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    }

    private DomainTraits() {}

    /** Finds the path of a volume in a storage pool; empty when libvirt does not tell it. */
    interface Volumes {
        Volumes UNKNOWN = (pool, volume) -> Optional.empty();

        Optional<String> path(String pool, String volume);
    }

    static Optional<VmTraits> of(String xml) {
        return of(xml, Volumes.UNKNOWN);
    }

    /** Empty when it cannot be read. */
    static Optional<VmTraits> of(String xml, Volumes volumes) {
        try {
            XMLStreamReader reader = READERS.createXMLStreamReader(new StringReader(xml));
            try {
                return Optional.of(read(reader, volumes));
            } finally {
                reader.close();
            }
        } catch (XMLStreamException e) {
            return Optional.empty();
        }
    }

    /**
     * A disk's own source and those of all that it is built on lie within its element. So does the destination of a
     * copy that is being made of it, which the guest can do without.
     */
    private static VmTraits read(XMLStreamReader reader, Volumes volumes) throws XMLStreamException {
        List<String> disks = new ArrayList<>();
        DeclaredClass declared = DeclaredClass.NONE;
        boolean isDisk = false;
        boolean isCopy = false;
        boolean isCached = false;
        boolean isWritten = false;
        String cache = "";
        int before = 0;
        while (reader.hasNext()) {
            int event = reader.next();
            if (event == XMLStreamConstants.START_ELEMENT) {
                String name = reader.getLocalName();
                if (name.equals("disk")) {
                    String device = reader.getAttributeValue(null, "device");
                    String type = String.valueOf(reader.getAttributeValue(null, "type"));
                    isDisk = (device == null || DISKS.contains(device)) && !PASSED_THROUGH.contains(type);
                    cache = "";
                    isWritten = true;
                    before = disks.size();
                } else if (name.equals("driver") && isDisk) {
                    cache = Objects.requireNonNullElse(reader.getAttributeValue(null, "cache"), "");
                } else if (name.equals("readonly")) {
                    isWritten = false;
                } else if (name.equals("mirror")) {
                    isCopy = true;
                } else if (name.equals("source") && isDisk && !isCopy) {
                    disks.addAll(paths(reader, volumes));
                } else if (name.equals("vm") && NAMESPACE.equals(reader.getNamespaceURI())) {
                    declared = declared(reader.getAttributeValue(null, "class"));
                }
            } else if (event == XMLStreamConstants.END_ELEMENT) {
                if (reader.getLocalName().equals("disk")) {
                    // What has no path here, as with rbd, is cached by the process and ends with it.
                    isCached |= isWritten && disks.size() > before && !UNCACHED.contains(cache);
                    isDisk = false;
                }
                isCopy &= !reader.getLocalName().equals("mirror");
            }
        }
        return new VmTraits(disks, declared, isCached);
    }

    /** A word that is not known leaves the VM protected. */
    private static DeclaredClass declared(@Nullable String word) {
        return Arrays.stream(DeclaredClass.values())
                .filter(known -> known != DeclaredClass.NONE && known.word().equals(word))
                .findFirst()
                .orElse(DeclaredClass.PROTECTED);
    }

    /** Qemu reaches a volume in direct mode, or one of a network pool, over its own socket. */
    private static List<String> paths(XMLStreamReader source, Volumes volumes) {
        String pool = source.getAttributeValue(null, "pool");
        String volume = source.getAttributeValue(null, "volume");
        Stream<String> named =
                pool != null && volume != null && !"direct".equals(source.getAttributeValue(null, "mode"))
                        ? volumes.path(pool, volume).stream()
                        : Stream.of("file", "dev", "dir").map(kind -> source.getAttributeValue(null, kind));
        return named.filter(path -> path != null && path.startsWith("/")).toList();
    }
}
