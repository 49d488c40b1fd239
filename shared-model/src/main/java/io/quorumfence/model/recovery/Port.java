package io.quorumfence.model.recovery;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A TCP port on which a VM or another program listens. A VM's ports are optional {@link Part}s, so an agent that does
 * not know them still starts the VM.
 *
 * @param address as {@link java.net.InetAddress#getHostAddress} prints it
 * @param number 0 for an automatic port of a VM that does not run
 */
public record Port(Kind kind, String address, int number) {
    /** Also stands for an address that only the start will determine. */
    public static final String ANY = "0:0:0:0:0:0:0:0";

    private static final String ANY_IPV4 = "0.0.0.0";
    private static final String PREFIX = "port ";
    private static final Pattern NEED = Pattern.compile(PREFIX + "(CONSOLE|AUTOMATIC|OTHER) (\\S+) (\\d{1,5})");

    /** How libvirt treats the port. */
    public enum Kind {
        /** A fixed VNC, SPICE or websocket port. */
        CONSOLE,
        /** A console port that libvirt chooses anew at each start and migration. */
        AUTOMATIC,
        /** One that libvirt does not keep track of, such as that of a serial device. */
        OTHER
    }

    public static List<Port> of(VmEntry entry) {
        return Stream.ofNullable(entry.machine())
                .flatMap(machine -> machine.parts().stream())
                .filter(Port::isPort)
                .map(part -> NEED.matcher(part.need()))
                .filter(Matcher::matches)
                .map(need -> new Port(Kind.valueOf(need.group(1)), need.group(2), Integer.parseInt(need.group(3))))
                .toList();
    }

    /** The ports that the VM needs on any host. */
    public static List<Port> fixed(VmEntry entry) {
        return of(entry).stream().filter(port -> port.kind != Kind.AUTOMATIC).toList();
    }

    public static boolean isFixed(String need) {
        return need.startsWith(PREFIX) && !need.startsWith(PREFIX + Kind.AUTOMATIC);
    }

    public static boolean isPort(Part part) {
        return part.need().startsWith(PREFIX);
    }

    public Part asPart() {
        return Part.of(PREFIX + kind + " " + address + " " + number, Part.Use.OPTIONAL);
    }

    /** libvirt gives a number to one console only, whatever their addresses. */
    public boolean collidesWith(Port other) {
        return number == other.number
                && ((kind != Kind.OTHER && other.kind != Kind.OTHER) || covers(other) || other.covers(this));
    }

    private boolean covers(Port other) {
        return address.equals(other.address)
                || address.equals(ANY)
                || (address.equals(ANY_IPV4) && !other.address.contains(":"));
    }
}
