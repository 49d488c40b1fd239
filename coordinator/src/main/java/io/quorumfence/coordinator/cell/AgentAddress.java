package io.quorumfence.coordinator.cell;

import io.netty.util.NetUtil;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where one agent listens. The certificate must name the host id, whatever the address.
 *
 * @param address IP address or name to connect to
 * @param aliases other names and addresses by which callers may name the host. The coordinator also connects to the
 *     IP addresses among them
 */
public record AgentAddress(CellId cell, HostId host, String address, int port, List<String> aliases) {
    public AgentAddress {
        aliases = List.copyOf(aliases);
    }

    public AgentAddress(CellId cell, HostId host, String address, int port) {
        this(cell, host, address, port, List.of());
    }

    /** Its address on each network, the preferred one first. */
    public List<String> addresses() {
        return Stream.concat(
                        Stream.of(address),
                        aliases.stream()
                                .filter(alias ->
                                        NetUtil.isValidIpV4Address(alias) || NetUtil.isValidIpV6Address(alias)))
                .distinct()
                .toList();
    }

    /** What callers are told, for example {@code https://10.77.1.1:7443}. */
    public String url() {
        String shown = address.contains(":") ? "[" + address + "]" : address;
        return "https://" + shown + ":" + port;
    }

    /** Whether the text is the host's id, its address or one of its aliases, in any letter case. */
    public boolean isNamed(String name) {
        return name.equalsIgnoreCase(host.value())
                || name.equalsIgnoreCase(address)
                || aliases.stream().anyMatch(name::equalsIgnoreCase);
    }
}
