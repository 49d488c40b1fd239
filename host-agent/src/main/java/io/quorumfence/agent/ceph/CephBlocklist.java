package io.quorumfence.agent.ceph;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.wire.Entry;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Ceph's OSD blocklist. One thread uses it. */
final class CephBlocklist implements Blocklist {
    /** Ceph has no entry without an expiry, and its default is an hour. This is 31 years. */
    private static final double EXPIRY_SECONDS = 1e9;
    /** Other software stays below this: ceph-csi's network fence lasts five years. */
    private static final int LASTING_YEARS = 10;

    /** Port and nonce 0 stand for every client of the address. */
    private static final Pattern ENTRY = Pattern.compile("(?m)^" + CephCommand.ADDRESS + ":0/0 (\\d{4})-");

    private final CephCommand ceph;
    private final List<InetAddress> own;
    private boolean checked;

    /** @param own the addresses that peers would blocklist for this host */
    CephBlocklist(AgentConfig.Blocklisting config, List<InetAddress> own) {
        ceph = new CephCommand(config);
        this.own = own;
    }

    @Override
    public Map<InetAddress, Entry> list(Duration limit) throws IOException {
        if (!checked) {
            checkSetup(limit);
            checked = true;
        }
        int lastingFrom = Year.now(ZoneOffset.UTC).getValue() + LASTING_YEARS;
        Map<InetAddress, Entry> entries = new HashMap<>();
        Matcher entry = ENTRY.matcher(ceph.run(limit, "osd blocklist ls"));
        while (entry.find()) {
            boolean lasting = Integer.parseInt(entry.group(2)) >= lastingFrom;
            entries.put(InetAddress.getByName(entry.group(1)), lasting ? Entry.LASTING : Entry.EXPIRING);
        }
        return entries;
    }

    @Override
    public void add(InetAddress address, Duration limit) throws IOException {
        ceph.run(
                limit,
                "osd blocklist",
                Map.of("blocklistop", "add", "addr", client(address, 0), "expire", EXPIRY_SECONDS));
    }

    @Override
    public void remove(InetAddress address, Duration limit) throws IOException {
        ceph.run(limit, "osd blocklist", Map.of("blocklistop", "rm", "addr", client(address, 0)));
    }

    /** A wrong address or a missing capability would otherwise show only in a failover. */
    private void checkSetup(Duration limit) throws IOException {
        Optional<InetAddress> source = CephCommand.unlistedSource(ceph.run(limit, "mon dump"), own);
        if (source.isPresent()) {
            throw new IOException("this host reaches Ceph from " + source.get().getHostAddress()
                    + ", which cephBlocklist.hosts does not list for it");
        }
        // No client has this nonce, so the command needs the capability and changes nothing.
        ceph.run(limit, "osd blocklist", Map.of("blocklistop", "rm", "addr", client(own.get(0), 1)));
    }

    private static String client(InetAddress address, int nonce) {
        String text = address.getHostAddress();
        return (address instanceof Inet6Address ? "[" + text + "]" : text) + ":0/" + nonce;
    }
}
