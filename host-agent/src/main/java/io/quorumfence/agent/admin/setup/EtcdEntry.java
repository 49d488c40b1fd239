package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.config.ConfigException;
import io.quorumfence.model.message.Phrases;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The entry under {@code storages} for the etcd that the cell runs itself. In agent.yaml it is an ordinary etcd, which
 * its key file tells from a site's own. Pure.
 */
final class EtcdEntry {
    static final String KEY = GeneratedFiles.ETC + "tls/etcd.key";
    static final String AUTHORITY = GeneratedFiles.ETC + "tls/etcd-ca.pem";

    /** Not etcd's usual port, which a site's own etcd may have. qf-etcd has the same number. */
    private static final int PORT = 7379;

    private EtcdEntry() {}

    /** Completes the entry that has {@code kind: etcd} and no endpoints, or throws a {@link ConfigException}. */
    static List<Map<String, ?>> completed(List<Map<String, ?>> storages, List<CellFile.Host> hosts) {
        List<Map<String, ?>> entries = storages.stream()
                .<Map<String, ?>>map(entry -> "etcd".equals(entry.get("kind")) && !entry.containsKey("endpoints")
                        ? completed(Settings.of(entry), hosts).tree()
                        : entry)
                .toList();
        if (entries.stream().map(Settings::of).filter(EtcdEntry::isOwn).count() > 1) {
            throw wrong("may be listed only once");
        }
        return entries;
    }

    private static Settings completed(Settings entry, List<CellFile.Host> hosts) {
        if (entry.get("tls").isPresent()) {
            throw wrong("has tls but no endpoints. List the endpoints of your own etcd, or leave tls out");
        }
        List<CellFile.Host> members = entry.get("hosts")
                .map(names -> (names instanceof List<?> list ? list.stream() : Stream.of(names))
                        .map(name -> host(String.valueOf(name), hosts)))
                .orElseGet(() -> hosts.stream().limit(3))
                .distinct()
                .toList();
        if (members.size() != 3 && members.size() != 5) {
            throw wrong("needs three or five hosts, and has " + members.size());
        }
        List<String> networks = List.copyOf(hosts.get(0).addresses().keySet());
        String network = entry.get("network")
                .map(String::valueOf)
                .orElse(networks.isEmpty() ? "" : networks.get(networks.size() - 1));
        List<String> endpoints = members.stream()
                .map(host -> Optional.ofNullable(host.addresses().get(network))
                        .orElseThrow(() -> wrong("is on the network '" + network + "', but " + host.id() + " has "
                                + Phrases.named("network", host.addresses().keySet()))))
                .map(EtcdEntry::url)
                .sorted()
                .toList();
        return entry.with("hosts", null)
                .with("network", null)
                .with("endpoints", endpoints)
                .with("tls", new TreeMap<>(Map.of("ca", AUTHORITY, "certificate", KEY, "key", KEY)));
    }

    private static CellFile.Host host(String name, List<CellFile.Host> hosts) {
        return hosts.stream()
                .filter(host -> host.id().value().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> wrong("names '" + name + "', which is not among the hosts of the cell file"));
    }

    private static ConfigException wrong(String what) {
        return new ConfigException("storages: etcd " + what);
    }

    static String url(String address) {
        return "https://" + NetUtil.toSocketAddressString(address, PORT);
    }

    private static boolean isOwn(Settings entry) {
        return entry.text("tls.key").equals(KEY);
    }

    /** The client URLs of the members; none if no storage is the cell's own etcd. */
    static List<String> endpoints(List<Settings> storages) {
        return storages.stream()
                .filter(EtcdEntry::isOwn)
                .flatMap(entry ->
                        entry.get("endpoints").orElse(null) instanceof List<?> urls ? urls.stream() : Stream.empty())
                .map(String::valueOf)
                .toList();
    }
}
