package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;

/**
 * Reduces a definition to the virtual hardware, for which libvirt can build a command line without touching the host.
 * The rest is either checked as a part, or differs between VMs that are alike. The result has no secret.
 */
public final class TrialXml {
    private static final Set<String> OF_THE_HOST_OR_THE_VM = Set.of(
            "uuid",
            "genid",
            "title",
            "description",
            "metadata",
            "sysinfo",
            "currentMemory",
            "memoryBacking",
            "cputune",
            "numatune",
            "blkiotune",
            "memtune",
            "resource",
            "seclabel");

    /** libvirt makes a tap device for an interface, and may open what another kind of device names. */
    private static final Set<String> INERT_DEVICES = Set.of(
            "emulator",
            "controller",
            "video",
            "graphics",
            "sound",
            "audio",
            "hub",
            "input",
            "redirdev",
            "redirfilter",
            "smartcard",
            "rng",
            "watchdog",
            "panic",
            "memballoon",
            "memory",
            "iommu");

    private static final Set<String> OF_A_DRIVE = Set.of("driver", "target", "address", "readonly", "shareable");

    private TrialXml() {}

    public static String of(String xml) throws IOException {
        Element domain = Xml.parse(xml);
        remove(domain, item -> OF_THE_HOST_OR_THE_VM.contains(item.getTagName()));
        Xml.all(domain, "name").forEach(name -> name.setTextContent("quorumfence-trial"));
        Xml.all(domain, "os")
                .forEach(os ->
                        remove(os, item -> Set.of("nvram", "smbios", "cmdline").contains(item.getTagName())));
        Xml.all(domain, "vcpu").forEach(cpus -> keepAttribute(cpus, "current"));
        Xml.all(domain, "devices").forEach(devices -> remove(devices, device -> !isInert(device)));
        Xml.all(domain, "devices", "disk").toList().forEach(TrialXml::unplug);
        Xml.all(domain, "devices", "tpm", "backend").forEach(backend -> remove(backend, any -> true));
        for (Element display : Xml.all(domain, "devices", "graphics").toList()) {
            remove(display, any -> true);
            keepAttribute(display, "type");
        }
        for (String tag : List.of("seclabel", "log")) {
            Xml.elements(domain.getElementsByTagName(tag))
                    .toList()
                    .forEach(item -> item.getParentNode().removeChild(item));
        }
        return Xml.print(domain).replaceAll(">\\s+<", "><");
    }

    private static boolean isInert(Element device) {
        String type = device.getAttribute("type");
        return switch (device.getTagName()) {
            case "disk" ->
                Set.of("file", "block", "network", "volume").contains(type)
                        && !device.getAttribute("device").equals("lun");
            case "tpm" -> Xml.attribute(device, "backend", "type").equals("emulator");
            case "channel", "serial" ->
                Set.of("spicevmc", "spiceport", "qemu-vdagent").contains(type);
            default -> INERT_DEVICES.contains(device.getTagName());
        };
    }

    /** libvirt does not look for the image. */
    private static void unplug(Element disk) {
        remove(disk, item -> !OF_A_DRIVE.contains(item.getTagName()));
        disk.setAttribute("type", "file");
        Element source = disk.getOwnerDocument().createElementNS(null, "source");
        source.setAttribute("file", "/quorumfence-trial");
        disk.appendChild(source);
    }

    private static void remove(Element parent, Predicate<Element> which) {
        Xml.children(parent).filter(which).toList().forEach(parent::removeChild);
    }

    private static void keepAttribute(Element element, String kept) {
        NamedNodeMap all = element.getAttributes();
        IntStream.range(0, all.getLength())
                .mapToObj(index -> all.item(index).getNodeName())
                .filter(name -> !name.equals(kept))
                .toList()
                .forEach(element::removeAttribute);
    }
}
