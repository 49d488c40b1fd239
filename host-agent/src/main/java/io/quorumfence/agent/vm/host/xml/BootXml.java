package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.w3c.dom.Element;

/**
 * Gives a live definition the stored boot settings, so that a restart elsewhere does not run an installer again. An
 * installer sets them for one run, and libvirt's own next start would take the stored ones too.
 */
public final class BootXml {

    private static final Set<String> ACTIONS = Set.of("on_reboot", "on_poweroff", "on_crash");
    private static final Set<String> KERNEL = Set.of("kernel", "initrd", "cmdline", "dtb", "shim");
    private static final Set<String> ORDER = Set.of("boot");

    private BootXml() {}

    /** The live definition with the stored kernel, actions and boot order; the same text if those are equal. */
    public static String asStored(String live, String stored) throws IOException {
        if (stored.isEmpty() || stored.equals(live)) {
            return live;
        }
        Element domain = Xml.parse(live);
        Element wanted = Xml.parse(stored);
        Element os = Xml.first(domain, "os").orElse(domain);
        Element wantedOs = Xml.first(wanted, "os").orElse(wanted);
        boolean differs = copy(ACTIONS, wanted, domain);
        differs |= copy(KERNEL, wantedOs, os);
        Map<String, Element> booting = Xml.all(wanted, "devices")
                .flatMap(Xml::children)
                .filter(device -> Xml.first(device, "boot").isPresent())
                .collect(Collectors.toMap(BootXml::name, device -> device, (first, second) -> first));
        List<Element> devices =
                Xml.all(domain, "devices").flatMap(Xml::children).toList();
        // An order that names a device of a pending edit could leave the guest without one to boot from.
        if (devices.stream().map(BootXml::name).toList().containsAll(booting.keySet())) {
            differs |= copy(ORDER, wantedOs, os);
            Element none = wanted.getOwnerDocument().createElement("none");
            for (Element device : devices) {
                differs |= copy(ORDER, booting.getOrDefault(name(device), none), device);
            }
        }
        return differs ? Xml.print(domain) : live;
    }

    /** The files that qemu loads at each start, even for an incoming migration. */
    public static List<String> loadedFiles(String live) throws IOException {
        return Xml.all(Xml.parse(live), "os")
                .flatMap(os -> children(os, KERNEL).stream())
                .filter(item -> !item.getTagName().equals("cmdline"))
                .map(Element::getTextContent)
                .toList();
    }

    private static String name(Element device) {
        return device.getTagName()
                + switch (device.getTagName()) {
                    case "disk" -> Xml.attribute(device, "target", "dev");
                    case "interface" -> Xml.attribute(device, "mac", "address");
                    default -> Xml.first(device, "address").map(Xml::print).orElse("");
                };
    }

    /** Replaces the children with these tags, and says whether they differed. */
    private static boolean copy(Set<String> tags, Element from, Element to) {
        List<Element> wanted = children(from, tags);
        List<Element> old = children(to, tags);
        if (wanted.stream()
                .map(Xml::print)
                .toList()
                .equals(old.stream().map(Xml::print).toList())) {
            return false;
        }
        old.forEach(to::removeChild);
        wanted.forEach(item -> to.appendChild(to.getOwnerDocument().importNode(item, true)));
        return true;
    }

    private static List<Element> children(Element parent, Set<String> tags) {
        return Xml.children(parent)
                .filter(item -> tags.contains(item.getTagName()))
                .toList();
    }
}
