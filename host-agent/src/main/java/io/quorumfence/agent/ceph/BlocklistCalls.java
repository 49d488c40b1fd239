package io.quorumfence.agent.ceph;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the guard's calls to the blocklist and the kernel. Blocks; one thread at a time. */
final class BlocklistCalls {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistCalls.class);
    private static final List<Path> TCP_TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    private final Blocklist blocklist;
    private final LongSupplier nowNs;
    private final Map<HostId, List<String>> hosts = new HashMap<>();
    private final Map<String, InetAddress> addresses = new HashMap<>();

    BlocklistCalls(Blocklist blocklist, Map<HostId, List<InetAddress>> configured, LongSupplier nowNs) {
        this.blocklist = blocklist;
        this.nowNs = nowNs;
        configured.forEach((host, all) -> {
            hosts.put(host, all.stream().map(InetAddress::getHostAddress).toList());
            all.forEach(address -> addresses.put(address.getHostAddress(), address));
        });
    }

    /** The addresses of each host as the core names them. */
    Map<HostId, List<String>> hosts() {
        return hosts;
    }

    BlocklistInput.Result run(BlocklistCommand.Call call) {
        try {
            Duration limit = Duration.ofMillis((call.deadlineNs() - nowNs.getAsLong()) / 1_000_000);
            if (limit.isNegative() || limit.isZero()) {
                return new BlocklistInput.Failed("cephBlocklist.timeout ran out before the command began");
            }
            return run(call, limit);
        } catch (IOException e) {
            return new BlocklistInput.Failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return new BlocklistInput.Failed("the check failed: " + Causes.of(e));
        }
    }

    private BlocklistInput.Result run(BlocklistCommand.Call call, Duration limit) throws IOException {
        if (call instanceof BlocklistCommand.Add add) {
            blocklist.add(Objects.requireNonNull(addresses.get(add.address())), limit);
            LOG.info("blocklist: added host={} address={}", add.host(), add.address());
            return new BlocklistInput.Added();
        } else if (call instanceof BlocklistCommand.Remove remove) {
            blocklist.remove(Objects.requireNonNull(addresses.get(remove.address())), limit);
            LOG.info("blocklist: removed host={} address={}", remove.host(), remove.address());
            return new BlocklistInput.Removed();
        } else if (call instanceof BlocklistCommand.ReadSockets) {
            return new BlocklistInput.SocketsRead(sendsForEndedProcesses());
        }
        Map<InetAddress, Blocklist.Entry> entries = blocklist.list(limit);
        return new BlocklistInput.Listed(
                listedAs(Blocklist.Entry.LASTING, entries), listedAs(Blocklist.Entry.EXPIRING, entries));
    }

    private Set<String> listedAs(Blocklist.Entry kind, Map<InetAddress, Blocklist.Entry> entries) {
        return addresses.entrySet().stream()
                .filter(address -> entries.get(address.getValue()) == kind)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static boolean sendsForEndedProcesses() throws IOException {
        for (Path table : TCP_TABLES) {
            if (Files.exists(table)
                    && Files.readAllLines(table).stream().skip(1).anyMatch(BlocklistCalls::isSendingOrphan)) {
                return true;
            }
        }
        return false;
    }

    /** A socket that no process holds has inode 0. Its FIN counts as one byte of the send queue. */
    static boolean isSendingOrphan(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return fields[9].equals("0") && Long.parseLong(fields[4].substring(0, fields[4].indexOf(':')), 16) > 1;
    }
}
