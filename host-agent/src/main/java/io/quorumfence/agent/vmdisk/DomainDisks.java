package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.recovery.host.Xml;
import io.quorumfence.agent.vmdisk.core.DiskSource;
import io.quorumfence.agent.vmdisk.core.DiskSource.Kind;
import io.quorumfence.agent.vmdisk.core.RunningVm;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.w3c.dom.Element;

/**
 * The disks in a VM's live definition.
 *
 * @param targets the disks' names by the aliases that libvirt's events use
 */
record DomainDisks(RunningVm vm, Map<String, String> targets) {
    /** A CD that is lost stops no guest. */
    private static final Set<String> DEVICES = Set.of("", "disk", "lun");

    private static final Set<String> UNCACHED = Set.of("none", "directsync");

    /**
     * What the definition does not say.
     *
     * @param volumes the path of a volume, by pool and name
     * @param paths describes the image at a path, given whether the VM writes it
     */
    record Host(BiFunction<String, String, Optional<String>> volumes, BiFunction<String, Boolean, DiskSource> paths) {}

    static DomainDisks read(VmId vm, long run, String xml, Host host) throws IOException {
        Element domain = Xml.parse(xml);
        List<RunningVm.Disk> disks = new ArrayList<>();
        Map<String, String> targets = new HashMap<>();
        Xml.all(domain, "devices", "disk")
                .filter(disk -> DEVICES.contains(disk.getAttribute("device")))
                .forEach(element -> {
                    RunningVm.Disk disk = disk(element, host);
                    disks.add(disk);
                    targets.put(Xml.attribute(element, "alias", "name"), disk.target());
                });
        // libvirt prints memory in KiB.
        String kiB = Xml.text(domain, "memory").strip();
        long memoryMiB = kiB.matches("\\d{1,18}") ? Long.parseLong(kiB) / 1024 : 0;
        return new DomainDisks(
                new RunningVm(vm, run, Xml.text(domain, "name"), memoryMiB, RunningVm.Pause.NONE, disks), targets);
    }

    /** The image at this path, if its ids are known. */
    Optional<DiskSource> shared(String path, boolean isWritten) {
        return vm.disks().stream()
                .flatMap(disk -> disk.chain().stream())
                .filter(source -> source.name().equals(path) && source.written() == isWritten)
                .filter(source -> !source.ids().isEmpty())
                .findFirst();
    }

    private static RunningVm.Disk disk(Element disk, Host host) {
        boolean isWritten = Xml.first(disk, "readonly").isEmpty();
        List<DiskSource> chain = new ArrayList<>();
        layer(disk, isWritten, host, chain);
        // librbd's cache ends with the process.
        boolean isCached = !UNCACHED.contains(Xml.attribute(disk, "driver", "cache"))
                && chain.stream()
                        .anyMatch(source ->
                                source.written() && (source.kind() == Kind.PATH || source.kind() == Kind.DRBD));
        return new RunningVm.Disk(
                Xml.attribute(disk, "target", "dev"),
                chain,
                isCached,
                Xml.first(disk, "mirror").isPresent());
    }

    private static void layer(Element layer, boolean isWritten, Host host, List<DiskSource> chain) {
        Xml.all(layer, "source").forEach(source -> {
            chain.add(source(layer, source, isWritten, host));
            Xml.all(source, "dataStore").forEach(data -> layer(data, isWritten, host, chain));
        });
        Xml.all(layer, "backingStore").forEach(next -> layer(next, false, host, chain));
    }

    private static DiskSource source(Element layer, Element source, boolean isWritten, Host host) {
        if (source.getAttribute("protocol").equals("rbd")) {
            return rbd(layer, source, isWritten);
        }
        String path = source.getAttribute("file") + source.getAttribute("dev");
        if (source.hasAttribute("volume") && !source.getAttribute("mode").equals("direct")) {
            path = host.volumes()
                    .apply(source.getAttribute("pool"), source.getAttribute("volume"))
                    .orElse("");
        }
        if (path.startsWith("/") && !layer.getAttribute("type").startsWith("vhost")) {
            return host.paths().apply(path, isWritten);
        }
        String name = source.getAttribute("name") + source.getAttribute("volume");
        return new DiskSource(
                Kind.OTHER, name.isEmpty() ? layer.getAttribute("type") : name, List.of(), isWritten, null);
    }

    /** The definition travels with the VM, so the same words name the same image on every host. */
    private static DiskSource rbd(Element layer, Element source, boolean isWritten) {
        Optional<Element> auth = Xml.first(source, "auth").or(() -> Xml.first(layer, "auth"));
        DiskSource.Ceph ceph = new DiskSource.Ceph(
                Xml.all(source, "host")
                        .map(host -> new DiskSource.Monitor(host.getAttribute("name"), host.getAttribute("port")))
                        .toList(),
                Xml.attribute(source, "config", "file"),
                auth.map(known -> known.getAttribute("username")).orElse(""),
                auth.flatMap(known -> Xml.first(known, "secret"))
                        .map(secret -> secret.getAttribute(secret.hasAttribute("uuid") ? "uuid" : "usage"))
                        .orElse(""),
                Xml.attribute(source, "snapshot", "name"));
        String name = source.getAttribute("name");
        return new DiskSource(Kind.RBD, name, List.of("rbd " + name), isWritten, ceph);
    }
}
