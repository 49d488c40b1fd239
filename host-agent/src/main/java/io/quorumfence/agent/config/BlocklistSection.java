package io.quorumfence.agent.config;

import io.netty.util.NetUtil;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.YamlSection;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The section {@code cephBlocklist}. The guard is on if the section is there. */
final class BlocklistSection {
    private static final String KEY = "cephBlocklist";

    private BlocklistSection() {}

    static Optional<AgentConfig.Blocklisting> read(YamlSection top, List<Member> members) {
        return top.section(KEY).map(present -> top.in(KEY, s -> section(s, members)));
    }

    private static AgentConfig.Blocklisting section(YamlSection s, List<Member> members) {
        return new AgentConfig.Blocklisting(
                s.absolute("cephConf", Path.of("/etc/ceph/ceph.conf")),
                StorageKinds.cephUser(s),
                s.absolute("keyring"),
                s.duration("timeout", Duration.ofSeconds(10), Duration.ofSeconds(2), Duration.ofMinutes(2)),
                hosts(s, members),
                s.flag("earlyProof", true),
                s.flag("markOsdsDown", false));
    }

    private static Map<HostId, List<InetAddress>> hosts(YamlSection s, List<Member> members) {
        List<HostId> names = members.stream().map(Member::host).toList();
        Map<HostId, List<InetAddress>> hosts = new HashMap<>();
        Map<InetAddress, HostId> owners = new HashMap<>();
        s.list("hosts", one -> {
            HostId host = one.need("host", HostId::new);
            if (!names.contains(host)) {
                throw one.wrong("host", "'" + host + "' is not among members, which are " + names);
            }
            List<InetAddress> addresses = one.texts("addresses", BlocklistSection::address);
            if (addresses.isEmpty()) {
                throw one.wrong("addresses", "is empty; list every address from which the host reaches Ceph");
            }
            if (hosts.put(host, List.copyOf(addresses)) != null) {
                throw one.wrong("host", "'" + host + "' is listed twice");
            }
            for (InetAddress address : addresses) {
                HostId other = owners.put(address, host);
                if (other != null) {
                    throw one.wrong("addresses", address.getHostAddress() + " is already listed for " + other);
                }
            }
            return host;
        });
        for (Member member : members) {
            if (!member.removed() && !hosts.containsKey(member.host())) {
                throw s.wrong("hosts", "does not list member " + member.host());
            }
        }
        return hosts;
    }

    private static InetAddress address(String text) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
        if (address == null || address.isAnyLocalAddress()) {
            throw new IllegalArgumentException("'" + text + "' is not the IP address of a host");
        }
        return address;
    }
}
