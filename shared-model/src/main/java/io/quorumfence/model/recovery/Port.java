package io.quorumfence.model.recovery;

import java.util.List;
import java.util.stream.Stream;

/**
 * A TCP port on which a VM or another program listens. A VM cannot start on a host where its fixed port is taken.
 *
 * @param address as {@link java.net.InetAddress#getHostAddress} prints it
 * @param number 0 for an automatic port of a VM that does not run
 */
public record Port(Kind kind, String address, int number) implements Requirement {
    /** Also stands for an address that only the start will determine. */
    public static final String ANY = "0:0:0:0:0:0:0:0";

    private static final String ANY_IPV4 = "0.0.0.0";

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
                .map(Part::requirement)
                .filter(Port.class::isInstance)
                .map(Port.class::cast)
                .toList();
    }

    /** The ports that the VM needs on any host. */
    public static List<Port> fixed(VmEntry entry) {
        return of(entry).stream().filter(port -> port.kind != Kind.AUTOMATIC).toList();
    }

    public static boolean isFixed(String need) {
        return CatalogCodec.requirement(need, List.of()) instanceof Port port && port.kind != Kind.AUTOMATIC;
    }

    @Override
    public Part asPart() {
        return CatalogCodec.part(this);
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
