package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.effect.local.ProgramRun;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The OSD blocklist, through the {@code ceph} command. One thread uses it. */
final class CephBlocklist implements Blocklist {
    /** Ceph has no entry without an expiry, and its default is an hour. This is 31 years. */
    private static final String EXPIRY_SECONDS = "1000000000";
    /** Other software stays below this: ceph-csi's network fence lasts five years. */
    private static final int LASTING_YEARS = 10;

    private static final String ADDRESS = "(\\d+\\.\\d+\\.\\d+\\.\\d+|\\[[0-9a-f:.]+\\])";
    /** Port and nonce 0 stand for every client of the address. */
    private static final Pattern ENTRY = Pattern.compile("(?m)^" + ADDRESS + ":0/0 (\\d{4})-");

    private static final Pattern MONITOR = Pattern.compile("v[12]:" + ADDRESS + ":(\\d+)/");

    private final AgentConfig.Blocklisting config;
    private final List<InetAddress> own;
    private boolean checked;

    /** @param own the addresses that peers would blocklist for this host */
    CephBlocklist(AgentConfig.Blocklisting config, List<InetAddress> own) {
        this.config = config;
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
        Matcher entry = ENTRY.matcher(ceph(limit, "osd", "blocklist", "ls"));
        while (entry.find()) {
            boolean lasting = Integer.parseInt(entry.group(2)) >= lastingFrom;
            entries.put(InetAddress.getByName(entry.group(1)), lasting ? Entry.LASTING : Entry.EXPIRING);
        }
        return entries;
    }

    @Override
    public void add(InetAddress address, Duration limit) throws IOException {
        ceph(limit, "osd", "blocklist", "add", client(address, 0), EXPIRY_SECONDS);
    }

    @Override
    public void remove(InetAddress address, Duration limit) throws IOException {
        ceph(limit, "osd", "blocklist", "rm", client(address, 0));
    }

    /** A wrong address or a missing capability would otherwise show only in a failover. */
    private void checkSetup(Duration limit) throws IOException {
        Matcher monitor = MONITOR.matcher(ceph(limit, "mon", "dump"));
        while (monitor.find()) {
            InetAddress source = sourceTowards(monitor.group(1), Integer.parseInt(monitor.group(2)));
            if (!source.isAnyLocalAddress() && !own.contains(source)) {
                throw new IOException("this host reaches Ceph from " + source.getHostAddress()
                        + ", which cephBlocklist.hosts does not list for it");
            }
        }
        // No client has this nonce, so the command needs the capability and changes nothing.
        ceph(limit, "osd", "blocklist", "rm", client(own.get(0), 1));
    }

    /** Asks the routing table and sends nothing. Without a route the answer is the wildcard address. */
    private static InetAddress sourceTowards(String address, int port) throws IOException {
        InetSocketAddress monitor = new InetSocketAddress(InetAddress.getByName(address), port);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(monitor);
            return socket.getLocalAddress();
        } catch (java.net.SocketException e) {
            return new InetSocketAddress(0).getAddress();
        }
    }

    private static String client(InetAddress address, int nonce) {
        String text = address.getHostAddress();
        return (address instanceof Inet6Address ? "[" + text + "]" : text) + ":0/" + nonce;
    }

    private String ceph(Duration limit, String... command) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("ceph", "--conf", config.cephConf().toString()));
        words.addAll(List.of("--id", config.user(), "--log-file", "/dev/null"));
        config.keyring().ifPresent(keyring -> words.addAll(List.of("--keyring", keyring.toString())));
        words.addAll(List.of(command));
        ProgramRun run = ProgramRun.of(words, "", limit);
        if (run.code() != 0) {
            throw new IOException("ceph " + String.join(" ", command) + " failed: " + run.complaint());
        }
        return run.out();
    }
}
