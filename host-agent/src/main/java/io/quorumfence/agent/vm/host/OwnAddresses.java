package io.quorumfence.agent.vm.host;

import io.netty.util.NetUtil;
import io.quorumfence.agent.peer.PeerSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds this host's address in the network of another host's address, for a moved VM's consoles. Any thread. */
public record OwnAddresses(PeerSettings peers) {

    private static final int ANY_PORT = 9;

    /**
     * Leaves out each address whose network is neither attached to this host nor one of the cell's. For a host name it
     * blocks on the name server, as qemu will, and gives this host's name in that network if there is one.
     */
    public Map<String, String> inNetworksOf(List<String> addresses) throws IOException {
        Map<String, String> found = new HashMap<>();
        if (addresses.isEmpty()) {
            return found;
        }
        List<InterfaceAddress> own = NetworkInterface.networkInterfaces()
                .flatMap(nic -> nic.getInterfaceAddresses().stream())
                .toList();
        for (String text : addresses) {
            InetAddress other = literal(text).or(() -> resolved(text)).orElse(null);
            if (other == null) {
                continue;
            }
            if (own.stream().anyMatch(mine -> mine.getAddress().equals(other))) {
                found.put(text, text);
            } else if (isOfMember(other) || own.stream().anyMatch(mine -> includes(mine, other))) {
                source(other)
                        .ifPresent(mine -> found.put(
                                text, literal(text).isPresent() ? mine.getHostAddress() : mine.getCanonicalHostName()));
            }
        }
        return found;
    }

    private boolean isOfMember(InetAddress address) {
        return peers.doors().values().stream()
                .flatMap(List::stream)
                .anyMatch(door -> literal(door.address()).equals(Optional.of(address)));
    }

    private static boolean includes(InterfaceAddress network, InetAddress address) {
        byte[] mine = network.getAddress().getAddress();
        int hostBits = Byte.SIZE * mine.length - network.getNetworkPrefixLength();
        return mine.length == address.getAddress().length
                && new BigInteger(1, mine)
                                .xor(new BigInteger(1, address.getAddress()))
                                .bitLength()
                        <= hostBits;
    }

    /** The kernel knows the primary address of a network, and the one that leads to a routed network. */
    private static Optional<InetAddress> source(InetAddress other) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(other, ANY_PORT));
            return Optional.of(socket.getLocalAddress()).filter(mine -> !mine.isAnyLocalAddress());
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /** Empty for a name of the loopback interface, which suits every host. */
    private static Optional<InetAddress> resolved(String name) {
        try {
            return Optional.of(InetAddress.getByName(name)).filter(address -> !address.isLoopbackAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Asks no name server. */
    private static Optional<InetAddress> literal(String text) {
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(text));
    }
}
