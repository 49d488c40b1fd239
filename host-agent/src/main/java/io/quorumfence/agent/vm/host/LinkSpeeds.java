package io.quorumfence.agent.vm.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the speed of network devices in Mbit/s, for estimates of how long migrations take. Calls block. */
public final class LinkSpeeds {
    private static final int ANY_PORT = 9;

    private LinkSpeeds() {}

    /** Of the device by which this host reaches the address. Connecting a UDP socket sends nothing. */
    public static Optional<Long> towards(String address) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(address, ANY_PORT));
            return Optional.ofNullable(NetworkInterface.getByInetAddress(socket.getLocalAddress()))
                    .flatMap(device -> of(Path.of("/sys/class/net"), device.getName()));
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /**
     * Of the fastest card below a bridge, VLAN or bond. A bridge's own speed may be that of a guest's tap device, and a
     * bond's is the sum of its cards, of which one connection uses one.
     */
    static Optional<Long> of(Path sysfs, String name) {
        Path device = sysfs.resolve(name);
        List<String> lower = Uplinks.lower(sysfs, name);
        if (!lower.isEmpty()) {
            return lower.stream().flatMap(below -> of(sysfs, below).stream()).max(Comparator.naturalOrder());
        }
        try {
            // Devices without hardware report a speed that means nothing.
            return Files.exists(device.resolve("device"))
                    ? Optional.of(Long.parseLong(
                                    Files.readString(device.resolve("speed")).strip()))
                            .filter(speed -> speed > 0)
                    : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }
}
