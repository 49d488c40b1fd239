package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.CephRoutes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Finds out from a domain's definition whether Ceph's blocklist stops all its writes to shared storage. Any thread. */
public final class CephUse {
    private static final String DEFAULT_CONFIG = "/etc/ceph/ceph.conf";
    private static final String QEMU = "http://libvirt.org/schemas/domain/qemu/1.0";
    private static final String LIBVIRTS = "/var/lib/libvirt/";
    /** ZStack gives every VM a second monitor. libvirt would not see a disk that somebody adds through it. */
    private static final Pattern ZSTACK_MONITOR = Pattern.compile(
            "commandline \narg -qmp\narg unix:/var/lib/libvirt/qemu/zstack/\\p{XDigit}{32}\\.sock,server,nowait");

    private CephUse() {}

    /** The routes of its written images; empty if it may write anything else. Reads the mount table at most. */
    public static Optional<CephRoutes> of(DomainDefinition domain) throws IOException {
        return of(domain, firmwareState(domain).isEmpty() ? path -> false : Identities.read()::isShared);
    }

    static Optional<CephRoutes> of(DomainDefinition domain, Predicate<String> isShared) {
        List<DomainDisk.Image> written = domain.disks().stream()
                .flatMap(disk -> disk.chain().stream().filter(disk::writes))
                .toList();
        boolean escapes = written.stream().anyMatch(image -> !image.protocol().equals("rbd"))
                || domain.disks().stream().anyMatch(disk -> disk.job().isPresent())
                || hasOtherWriter(domain.xml())
                || firmwareState(domain).stream().anyMatch(path -> !path.startsWith(LIBVIRTS) || isShared.test(path));
        return escapes
                ? Optional.empty()
                : Optional.of(new CephRoutes(written.stream()
                        .flatMap(image -> routes(LibRbd.login(image)))
                        .collect(Collectors.toSet())));
    }

    private static Stream<String> routes(DiskSource.Ceph login) {
        String config = login.config().isEmpty() && login.monitors().isEmpty() ? DEFAULT_CONFIG : login.config();
        return Stream.concat(
                login.monitors().stream().map(monitor -> CephRoutes.monitor(monitor.host(), monitor.port())),
                Stream.of(config).filter(path -> !path.isEmpty()).map(CephRoutes::config));
    }

    private static boolean hasOtherWriter(Element domain) {
        String forQemu = Xml.elements(domain.getElementsByTagNameNS(QEMU, "*"))
                .map(element -> element.getLocalName() + " " + element.getAttribute("value"))
                .collect(Collectors.joining("\n"));
        return !(forQemu.isEmpty() || ZSTACK_MONITOR.matcher(forQemu).matches())
                || Xml.attribute(Xml.first(domain, "os").orElse(domain), "loader", "readonly")
                        .equals("no")
                || Xml.all(domain, "devices").flatMap(Xml::children).anyMatch(CephUse::writesStorage);
    }

    private static boolean writesStorage(Element device) {
        return switch (device.getTagName()) {
            case "hostdev", "pstore" -> true;
            case "filesystem" -> Xml.first(device, "readonly").isEmpty();
            case "memory" -> Xml.first(device, "source", "path").isPresent();
            case "tpm" -> Xml.attribute(device, "backend", "type").equals("external");
            case "disk" -> Xml.first(device, "transient").isPresent();
            default -> false;
        };
    }

    /** Where it keeps UEFI variables and TPM state; the empty text for a place that is no path. */
    private static List<String> firmwareState(DomainDefinition domain) {
        Stream<String> variables = Xml.all(domain.xml(), "os", "nvram")
                .map(nvram -> nvram.getTextContent().strip() + Xml.attribute(nvram, "source", "file"));
        Stream<String> tpms = Xml.all(domain.xml(), "devices", "tpm", "backend")
                .filter(backend -> backend.getAttribute("type").equals("emulator"))
                .map(backend -> Xml.attribute(backend, "source", "path"))
                .map(path -> path.isEmpty() ? LIBVIRTS + "swtpm/" + domain.uuid() : path);
        return Stream.concat(variables, tpms).toList();
    }
}
