package io.quorumfence.agent.ceph;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the blocklist guard's {@link BlocklistCommand.Query queries}, which shorten a failover: it surveys the
 * Ceph cluster for an early proof by blocklist, and marks the OSDs of a dead host down. Blocks. Thread-safe.
 */
final class CephQueries {
    private static final Logger LOG = LoggerFactory.getLogger(CephQueries.class);
    private static final Pattern FSID = Pattern.compile("(?m)^fsid (\\S+)");
    private static final Set<String> DEFAULT_PORTS = Set.of("3300", "6789");
    private static final int SILENCE_MS = 500;

    /** The number of an OSD that is up, and its first address, which is the public one. */
    private static final Pattern OSD_UP =
            Pattern.compile("(?m)^osd\\.(\\d+) +up .*?v[12]:" + CephCommand.ADDRESS + ":(\\d+)/");

    private final AgentConfig.Blocklisting config;
    private final HostId self;
    private final CephCommand ceph;
    private final LongSupplier nowNs;

    CephQueries(AgentConfig.Blocklisting config, HostId self, LongSupplier nowNs) {
        this.config = config;
        this.self = self;
        this.nowNs = nowNs;
        ceph = new CephCommand(config);
    }

    BlocklistInput run(BlocklistCommand.Query query) {
        if (query instanceof BlocklistCommand.MarkOsdsDown mark) {
            try {
                markDown(mark.host(), mark.deadlineNs());
                return new BlocklistInput.OsdsMarked(mark.host(), true);
            } catch (IOException | RuntimeException e) {
                LOG.warn("blocklist: cannot mark the OSDs of {} down: {}", mark.host(), Causes.of(e));
                return new BlocklistInput.OsdsMarked(mark.host(), false);
            }
        }
        try {
            return new BlocklistInput.Surveyed(Optional.of(survey(((BlocklistCommand.Survey) query).deadlineNs())));
        } catch (IOException | RuntimeException e) {
            LOG.debug("blocklist: cannot ask Ceph for its monitors: {}", Causes.of(e));
            return new BlocklistInput.Surveyed(Optional.empty());
        }
    }

    /** Behind address translation, only Ceph can tell the address that an entry must have. */
    private BlocklistInput.Cluster survey(long deadlineNs) throws IOException {
        String monitors = ceph.run(left(deadlineNs), "mon dump");
        Matcher fsid = FSID.matcher(monitors);
        if (!fsid.find()) {
            throw new IOException("Ceph does not tell its fsid");
        }
        List<InetAddress> own = config.hosts().getOrDefault(self, List.of());
        boolean isListed = own.contains(ceph.clientAddress(left(deadlineNs)))
                && CephCommand.unlistedSource(monitors, own).isEmpty();
        return new BlocklistInput.Cluster(fsid.group(1), routes(monitors), isListed);
    }

    private CephRoutes routes(String monitors) {
        Set<String> routes =
                new HashSet<>(Set.of(CephRoutes.config(config.cephConf().toString())));
        CephCommand.MONITOR.matcher(monitors).results().forEach(monitor -> {
            String address = monitor.group(1).replaceAll("[\\[\\]]", "");
            routes.add(CephRoutes.monitor(address, monitor.group(2)));
            if (DEFAULT_PORTS.contains(monitor.group(2))) {
                routes.add(CephRoutes.monitor(address, ""));
            }
        });
        return new CephRoutes(routes);
    }

    private void markDown(HostId host, long deadlineNs) throws IOException {
        List<String> osds = deadOsds(
                ceph.run(left(deadlineNs), "osd dump"),
                config.hosts().getOrDefault(host, List.of()),
                CephQueries::isSilent);
        if (!osds.isEmpty()) {
            ceph.run(left(deadlineNs), "osd down", Map.of("ids", osds, "definitely_dead", true));
            LOG.info(
                    "blocklist: marked OSDs down, because their host is off host={} osds={}",
                    host,
                    String.join(",", osds));
        }
    }

    /** A machine that answers at the address has power, so it is another host, or this one has returned. */
    static List<String> deadOsds(String dump, List<InetAddress> addresses, Predicate<InetSocketAddress> isSilent)
            throws IOException {
        Map<InetAddress, Boolean> silent = new HashMap<>();
        List<String> dead = new ArrayList<>();
        Matcher osd = OSD_UP.matcher(dump);
        while (osd.find()) {
            InetAddress address = InetAddress.getByName(osd.group(2));
            InetSocketAddress port = new InetSocketAddress(address, Integer.parseInt(osd.group(3)));
            if (addresses.contains(address) && silent.computeIfAbsent(address, any -> isSilent.test(port))) {
                dead.add(osd.group(1));
            }
        }
        return dead;
    }

    static boolean isSilent(InetSocketAddress port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(port, SILENCE_MS);
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException || e instanceof NoRouteToHostException;
        }
    }

    private Duration left(long deadlineNs) throws IOException {
        long leftNs = deadlineNs - nowNs.getAsLong();
        if (leftNs <= 0) {
            throw new IOException("Ceph did not answer in time");
        }
        return Duration.ofNanos(leftNs);
    }
}
