package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** Reads what placement needs from a domain's XML, as libvirt prints it. */
final class DomainXml {
    private static final String CLASS_NAMESPACE = "urn:quorumfence:vm:1";
    private static final Pattern ARRIVAL =
            Pattern.compile("\\s*<qf:arrival xmlns:qf=\"urn:quorumfence:hook:1\"[^>]*/>");
    private static final Pattern EMPTY_METADATA = Pattern.compile("\\s*<metadata>\\s*</metadata>");

    private final Mounts mounts;
    private final Set<String> needs = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();
    private String pinned = "";

    private DomainXml(Mounts mounts) {
        this.mounts = mounts;
    }

    /** The hook's migration mark is good for one arrival, so a restart must not carry it. */
    static String withoutArrivalMark(String xml) {
        return EMPTY_METADATA.matcher(ARRIVAL.matcher(xml).replaceAll("")).replaceAll("");
    }

    static VmProfile profile(Definition definition, Mounts mounts) throws IOException {
        Element live = parse(definition.live());
        DomainXml found = new DomainXml(mounts);
        children(live, "devices").forEach(found::devices);
        children(live, "os")
                .flatMap(os -> Stream.of("kernel", "initrd", "loader").flatMap(name -> children(os, name)))
                .forEach(file -> found.path(file.getTextContent()));
        VmPolicy policy = found.policy(live);
        if (!definition.persistent().isEmpty()) {
            policy = policy.over(found.policy(parse(definition.persistent())));
        }
        boolean bestEffort = elements(live.getElementsByTagNameNS(CLASS_NAMESPACE, "vm"))
                .anyMatch(vm -> vm.getAttribute("class").equals("best-effort"));
        long memoryKiB = children(live, "memory")
                .mapToLong(memory -> Long.parseLong(memory.getTextContent()))
                .sum();
        return new VmProfile(
                children(live, "name").map(Element::getTextContent).collect(Collectors.joining()),
                memoryKiB / 1024,
                List.copyOf(found.needs),
                policy,
                bestEffort,
                found.pinned,
                false,
                found.warnings.stream().distinct().toList());
    }

    private VmPolicy policy(Element domain) {
        return elements(domain.getElementsByTagNameNS(PolicyMetadata.NAMESPACE, "*"))
                .findFirst()
                .map(element -> PolicyMetadata.read(element, warnings::add))
                .orElse(VmPolicy.UNSET);
    }

    private void devices(Element devices) {
        children(devices, "disk").forEach(this::disk);
        children(devices, "filesystem")
                .flatMap(share -> children(share, "source"))
                .forEach(source -> path(source.getAttribute("dir")));
        children(devices, "interface").flatMap(nic -> children(nic, "source")).forEach(source -> {
            if (source.hasAttribute("network")) {
                need("network ", source.getAttribute("network"));
            } else {
                need(HostResources.INTERFACE, source.getAttribute("bridge") + source.getAttribute("dev"));
            }
        });
        elements(devices.getElementsByTagName("secret"))
                .forEach(secret -> need("secret ", secret.getAttribute("uuid")));
        if (children(devices, "hostdev").findAny().isPresent()) {
            pinned = "it uses a device of that host";
        }
        if (children(devices, "tpm").findAny().isPresent()) {
            warnings.add("its TPM state is not copied to other hosts");
        }
    }

    private void disk(Element disk) {
        image(disk);
        if (children(disk, "readonly").findAny().isPresent()) {
            return;
        }
        children(disk, "source")
                .map(source -> source.getAttribute("file"))
                .filter(file -> file.startsWith("/"))
                .forEach(file -> {
                    Mounts.Mount mount = mounts.of(file);
                    if (mount.isLocal()) {
                        // A file of the same name on another host is another disk, perhaps an old copy.
                        pinned = "its disk " + file + " is on a local file system";
                    } else if (mount.keepsLocksOfDeadHosts()) {
                        warnings.add(mount.point()
                                + " is NFSv3 with locks: a dead host's image lock stays until that host boots");
                    }
                });
    }

    private void image(Element layer) {
        children(layer, "source").forEach(source -> {
            path(source.getAttribute("file") + source.getAttribute("dev"));
            need("pool ", source.getAttribute("pool"));
        });
        children(layer, "backingStore").forEach(this::image);
    }

    private void path(String path) {
        need(HostResources.PATH, path.startsWith("/") ? path : "");
    }

    private void need(String kind, String name) {
        if (!name.isEmpty()) {
            needs.add(kind + name);
        }
    }

    private static Stream<Element> children(Element parent, String name) {
        return elements(parent.getChildNodes())
                .filter(child -> child.getTagName().equals(name));
    }

    private static Stream<Element> elements(NodeList nodes) {
        return IntStream.range(0, nodes.getLength())
                .mapToObj(nodes::item)
                .filter(Element.class::isInstance)
                .map(Element.class::cast);
    }

    private static Element parse(String xml) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder builder = factory.newDocumentBuilder();
            builder.setErrorHandler(new DefaultHandler());
            return builder.parse(new InputSource(new StringReader(xml))).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("the domain's XML is not well-formed", e);
        }
    }
}
