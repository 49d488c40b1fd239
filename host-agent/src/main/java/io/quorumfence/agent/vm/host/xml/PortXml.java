package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.Port;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Reads the TCP ports on which a domain's qemu listens, because another host must have the fixed ones free. */
final class PortXml {
    private static final String LOOPBACK = "127.0.0.1";

    private PortXml() {}

    /** The arguments are those of {@link DeviceXml#parts}. */
    static List<Port> ports(Element started, Element running) {
        List<Port> ports = new ArrayList<>();
        List<Element> wanted = Xml.all(started, "devices", "graphics").toList();
        List<Element> actual = Xml.all(running, "devices", "graphics").toList();
        for (int i = 0; i < Math.min(wanted.size(), actual.size()); i++) {
            console(wanted.get(i), actual.get(i), ports);
        }
        Xml.all(started, "devices")
                .flatMap(Xml::children)
                .flatMap(device -> Stream.concat(Stream.of(device), Xml.all(device, "backend")))
                .forEach(device -> Xml.all(device, "source")
                        .forEach(source -> server(device.getAttribute("type"), source, ports)));
        return ports.stream().distinct().toList();
    }

    private static void console(Element wanted, Element actual, List<Port> ports) {
        if (Set.of("socket", "none").contains(Xml.attribute(wanted, "listen", "type"))) {
            return;
        }
        // An address from qemu.conf or from a network differs between hosts, unless it is the default.
        String address = Xml.attribute(actual, "listen", "address").equals(LOOPBACK)
                ? LOOPBACK
                : address(Xml.attribute(wanted, "listen", "address"));
        for (String name : List.of("port", "tlsPort", "websocket")) {
            boolean isAutomatic = wanted.getAttribute(name).equals("-1")
                    || (!name.equals("websocket")
                            && wanted.getAttribute("autoport").equals("yes"));
            int number = number(isAutomatic ? actual : wanted, name);
            if (number > 0 || (isAutomatic && name.equals("port"))) {
                ports.add(new Port(isAutomatic ? Port.Kind.AUTOMATIC : Port.Kind.CONSOLE, address, number));
            }
        }
    }

    private static void server(String type, Element source, List<Port> ports) {
        if (type.equals("tcp") && source.getAttribute("mode").equals("bind") && number(source, "service") > 0) {
            ports.add(new Port(Port.Kind.OTHER, address(source.getAttribute("host")), number(source, "service")));
        } else if (type.equals("server") && number(source, "port") > 0) {
            ports.add(new Port(Port.Kind.OTHER, address(source.getAttribute("address")), number(source, "port")));
        }
    }

    private static int number(Element element, String attribute) {
        String text = element.getAttribute(attribute);
        return text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    }

    /** Asks no name server: in brackets, Java takes only a literal. */
    static String address(String text) {
        if (!text.contains(":")) {
            return text.equals("localhost") ? LOOPBACK : text.matches("[0-9.]+") ? text : Port.ANY;
        }
        try {
            return InetAddress.getByName("[" + text + "]").getHostAddress();
        } catch (UnknownHostException e) {
            return Port.ANY;
        }
    }
}
