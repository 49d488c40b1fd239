package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Use;
import io.quorumfence.model.recovery.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/**
 * Reads what a host must have to run a domain, other than disks and firmware state, so that the VM is placed only where
 * it can start. Each such thing is a {@link Part}. A path of the host must be the same thing on another host, unless it
 * is known to be only read, or to be created at the start.
 */
public final class DeviceXml {
    public static final String FILTER = "filter ";
    public static final String SECRET_USAGE = "secret for ";

    /** Elements whose paths are not the host's, or are read elsewhere. */
    private static final Set<String> SKIPPED = Set.of("metadata", "disk", "nvram", "target", "seclabel");

    private static final Set<String> PATH_ATTRIBUTES = Set.of("path", "file", "dev", "dir", "socket", "rendernode");
    private static final Set<String> PATH_TEXTS =
            Set.of("emulator", "loader", "kernel", "initrd", "dtb", "shim", "table", "backend", "path", "database");
    private static final Set<String> ONLY_READ = Set.of(
            "emulator",
            "kernel",
            "initrd",
            "dtb",
            "shim",
            "table",
            "backend",
            "binary",
            "rom",
            "script",
            "downscript",
            "entry",
            "gl",
            "acceleration");
    private static final Pattern LIBVIRTS_OWN = Pattern.compile("(/var/lib/libvirt/qemu|(/var)?/run/libvirt)(/.*)?");
    private static final Pattern FILE_ARGUMENT = Pattern.compile("(?:file|filename|path)\"?[=:] ?\"?(/[^,\"]+)");

    private static final Pattern NUMBER = Pattern.compile("\\d{1,6}");

    private final List<Part> parts = new ArrayList<>();

    private DeviceXml() {}

    /**
     * @param started the XML that a restart uses, which lacks what libvirt makes up for each run
     * @param running the XML with the CPU as the guest has it
     */
    public static List<Part> parts(Element started, Element running) {
        DeviceXml found = new DeviceXml();
        found.walk(started, started);
        Xml.all(started, "devices", "interface").forEach(found::network);
        Xml.all(started, "devices", "hostdev")
                .forEach(device -> found.add(DiskXml.DEVICE + device.getAttribute("type") + " passthrough", Use.SAME));
        for (String tag : List.of("secret", "encryption")) {
            Xml.elements(started.getElementsByTagName(tag)).forEach(secret -> {
                found.named(Part.SECRET, secret.getAttribute("uuid") + secret.getAttribute("secret"));
                found.named(SECRET_USAGE, secret.getAttribute("usage"));
            });
        }
        found.cpu(started, running);
        CpuFeatures.part(running).ifPresent(found.parts::add);
        found.tuning(started);
        Xml.all(started, "devices", "graphics", "listen")
                .forEach(listen -> found.named(Vitals.NETWORK, listen.getAttribute("network")));
        PortXml.ports(started, running).forEach(port -> found.parts.add(port.asPart()));
        return found.parts;
    }

    private void walk(Element parent, Element element) {
        String tag = element.getTagName();
        boolean isTpmState = parent.getTagName().equals("tpm")
                && element.getAttribute("type").equals("emulator");
        if (SKIPPED.contains(tag) || isTpmState || element.getAttribute("type").equals("pty")) {
            return;
        }
        Stream.concat(
                        PATH_ATTRIBUTES.stream().sorted().map(element::getAttribute),
                        PATH_TEXTS.contains(tag) ? Stream.of(element.getTextContent()) : Stream.empty())
                .filter(path -> path.startsWith("/"))
                .forEach(path -> path(parent, element, path));
        if ("arg".equals(element.getLocalName())) {
            FILE_ARGUMENT
                    .matcher(element.getAttribute("value"))
                    .results()
                    .forEach(file -> add(Part.PATH + file.group(1), Use.SAME));
        }
        Xml.children(element).forEach(child -> walk(element, child));
    }

    private void path(Element parent, Element element, String path) {
        String tag = element.getTagName();
        String type = parent.getAttribute("type");
        boolean isShare = parent.getTagName().equals("filesystem");
        boolean isCreated = Set.of("log", "graphics", "listen", "audio").contains(tag)
                || Set.of("bind", "server").contains(element.getAttribute("mode"))
                || (type.equals("file") && !isShare);
        if (isCreated) {
            String directory = path.substring(0, Math.max(1, path.lastIndexOf('/')));
            if (!LIBVIRTS_OWN.matcher(directory).matches()) {
                add(Part.PATH + directory, Use.PRESENT);
            }
            return;
        }
        boolean isOnlyRead = ONLY_READ.contains(tag)
                || (tag.equals("loader") && !element.getAttribute("readonly").equals("no"))
                || (isShare && Xml.first(parent, "readonly").isPresent())
                || Set.of("unix", "pipe", "vhostuser").contains(type);
        add(Part.PATH + path, isOnlyRead ? Use.PRESENT : Use.SAME);
    }

    private void network(Element nic) {
        String device = Xml.attribute(nic, "source", "bridge") + Xml.attribute(nic, "source", "dev");
        if (nic.getAttribute("type").equals("hostdev")) {
            add(DiskXml.DEVICE + "network passthrough", Use.SAME);
        } else if (!Xml.attribute(nic, "source", "network").isEmpty()) {
            named(Vitals.NETWORK, Xml.attribute(nic, "source", "network"));
        } else if (!device.startsWith("/")) {
            named(Vitals.INTERFACE, device);
        }
        named(FILTER, Xml.attribute(nic, "filterref", "filter"));
    }

    /** Pinned processors and memory, huge pages, and the addresses on which its consoles listen. */
    private void tuning(Element domain) {
        highest(
                        Stream.concat(
                                Xml.all(domain, "vcpu"),
                                Xml.all(domain, "cputune").flatMap(Xml::children)),
                        "cpuset")
                .ifPresent(cpu -> add(Part.PATH + "/sys/devices/system/cpu/cpu" + cpu, Use.AS_AT_HOME));
        highest(Xml.all(domain, "numatune").flatMap(Xml::children), "nodeset")
                .ifPresent(node -> add(Part.PATH + "/sys/devices/system/node/node" + node, Use.AS_AT_HOME));
        parts.addAll(MemoryXml.parts(domain));
        ConsoleXml.addresses(domain).forEach(address -> add(Part.ADDRESS + address, Use.AS_AT_HOME));
    }

    /** In sets such as {@code 0-3,^2,8}. */
    private static Optional<Integer> highest(Stream<Element> elements, String attribute) {
        return elements.flatMap(element ->
                        NUMBER.matcher(element.getAttribute(attribute)).results())
                .map(number -> Integer.valueOf(number.group()))
                .max(Integer::compare);
    }

    /** The words are those that {@link LibvirtPlaces} reads. The other CPU modes adapt to the host. */
    private void cpu(Element started, Element running) {
        String type = started.getAttribute("type");
        if (!Set.of("kvm", "qemu").contains(type)) {
            return;
        }
        String model = Xml.attribute(started, "cpu", "mode").equals("custom")
                ? Stream.concat(Xml.all(running, "cpu", "model"), Xml.all(running, "cpu", "feature"))
                        .map(item -> item.getTagName().equals("model")
                                ? "<model>" + item.getTextContent() + "</model>"
                                : "<feature policy='" + item.getAttribute("policy") + "' name='"
                                        + item.getAttribute("name") + "'/>")
                        .collect(Collectors.joining())
                : "";
        Xml.first(started, "os", "type")
                .ifPresent(os -> add(
                        Part.CPU
                                + String.join(
                                        "\t",
                                        type,
                                        os.getAttribute("arch"),
                                        os.getAttribute("machine"),
                                        Xml.text(started, "devices", "emulator"),
                                        model.isEmpty() ? "" : "<cpu mode='custom' match='exact'>" + model + "</cpu>"),
                        Use.AS_AT_HOME));
    }

    private void named(String kind, String name) {
        if (!name.isEmpty()) {
            add(kind + name, Use.PRESENT);
        }
    }

    private void add(String need, Use use) {
        parts.add(Part.of(need, use));
    }
}
