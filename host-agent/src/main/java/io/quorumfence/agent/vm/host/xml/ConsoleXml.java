package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.ConsoleAddresses;
import io.quorumfence.model.recovery.Port;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.w3c.dom.Attr;
import org.w3c.dom.Element;

/** Finds the host's addresses on which a domain's consoles listen, and replaces them for another host. */
public final class ConsoleXml {

    private static final Set<String> OF_EVERY_HOST = Set.of(Port.ANY, "0.0.0.0", "0:0:0:0:0:0:0:1");

    private ConsoleXml() {}

    /** Without host names, so that no survey waits for a name server. */
    static List<String> addresses(Element domain) {
        return attributes(domain)
                .filter(found -> !isName(found))
                .map(ConsoleXml::address)
                .distinct()
                .toList();
    }

    /** The definition for another host. The mapping is asked only if there are such addresses. */
    public static String moved(String xml, ConsoleAddresses mapping) throws IOException {
        if (!xml.contains("<graphics") && !xml.contains("bind")) {
            return xml;
        }
        Element domain = Xml.parse(xml);
        List<String> addresses =
                attributes(domain).map(ConsoleXml::address).distinct().toList();
        Map<String, String> there = addresses.isEmpty() ? Map.of() : mapping.of(addresses);
        if (addresses.stream().allMatch(old -> there.getOrDefault(old, old).equals(old))) {
            return xml;
        }
        attributes(domain).forEach(old -> old.setValue(there.getOrDefault(address(old), old.getValue())));
        return Xml.print(domain);
    }

    private static Stream<Attr> attributes(Element domain) {
        return Stream.of(
                        Xml.all(domain, "devices", "graphics")
                                .filter(display -> Xml.attribute(display, "listen", "network")
                                        .isEmpty())
                                .map(display -> display.getAttributeNode("listen")),
                        Xml.all(domain, "devices", "graphics", "listen")
                                .filter(listen -> listen.getAttribute("type").equals("address"))
                                .map(listen -> listen.getAttributeNode("address")),
                        Xml.all(domain, "devices")
                                .flatMap(Xml::children)
                                .flatMap(device -> Xml.all(device, "source"))
                                .filter(source -> source.getAttribute("mode").equals("bind"))
                                .map(source -> source.getAttributeNode("host")))
                .flatMap(all -> all)
                .filter(found -> found != null
                        && !OF_EVERY_HOST.contains(address(found))
                        && !address(found).startsWith("127."));
    }

    private static String address(Attr attribute) {
        return isName(attribute) ? attribute.getValue() : PortXml.address(attribute.getValue());
    }

    private static boolean isName(Attr attribute) {
        return attribute.getValue().matches("(?!localhost$)(?=.*[a-zA-Z])[^:]+");
    }
}
