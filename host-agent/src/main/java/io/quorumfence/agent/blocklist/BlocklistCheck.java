package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.blocklist.Blocklist.Entry;
import io.quorumfence.agent.blocklist.BlocklistRules.Findings;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the blocklist into line with the record. Every joined agent adds the fenced hosts. Only a host itself removes
 * its entries: it knows that its old processes are gone before it can join, and joining may need a RADOS storage.
 * Ceph's monitors still serve a listed client. Blocks; one thread uses it.
 */
final class BlocklistCheck {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistCheck.class);
    private static final Duration POLL = Duration.ofMillis(100);
    /** For a command that a monitor received just before its sender gave up. */
    private static final Duration COMMIT = Duration.ofSeconds(2);

    /** Time for a host to join after it removed its entries. */
    private static final Duration REJOIN = Duration.ofSeconds(50);

    private final HostId self;
    private final Map<HostId, List<InetAddress>> addresses;
    private final Duration timeout;
    private final Blocklist blocklist;
    private final LocalHost host;
    private final Set<FenceToken> blocked = new HashSet<>();
    private final Map<FenceToken, Long> missingSinceNs = new HashMap<>();
    /** The incarnation that the last check saw; -1 before the first. */
    private long joined = -1;

    private long lateEntriesUntilNs = Long.MIN_VALUE;

    BlocklistCheck(
            HostId self,
            Map<HostId, List<InetAddress>> addresses,
            Duration timeout,
            Blocklist blocklist,
            LocalHost host) {
        this.self = self;
        this.addresses = addresses;
        this.timeout = timeout;
        this.blocklist = blocklist;
        this.host = host;
    }

    List<Claim> fenced(CellRecord record) {
        return BlocklistRules.fenced(record, self, addresses.keySet());
    }

    Findings run() {
        // Taken before the listing: an entry counts only for a claim that was proven when the listing began.
        LocalHost.State state = host.state();
        noteJoin(state);
        boolean settled = host.nowNs() >= lateEntriesUntilNs;
        try {
            Map<InetAddress, Entry> entries = blocklist.list(timeout);
            String ownEntry = lift(entries);
            List<Claim> fenced = state.joined() == 0
                    ? List.of()
                    : state.record().map(this::fenced).orElse(List.of());
            blocked.retainAll(fenced.stream().map(Claim::token).toList());
            missingSinceNs.keySet().retainAll(blocked);
            for (Claim claim : fenced) {
                block(claim, entries);
            }
            return new Findings(blocked, settled && ownEntry.isEmpty() ? state.joined() : 0, ownEntry, "");
        } catch (IOException e) {
            return Findings.failed(String.valueOf(e.getMessage()));
        }
    }

    /** A peer that read the record just before this host joined may add it for one more timeout. */
    private void noteJoin(LocalHost.State state) {
        boolean isNew = joined >= 0 && state.joined() != 0 && state.joined() != joined;
        if (isNew
                && state.record()
                        .filter(it -> BlocklistRules.wasFenced(it, self))
                        .isPresent()) {
            lateEntriesUntilNs = host.nowNs() + timeout.plus(COMMIT).toNanos();
        }
        joined = state.joined();
    }

    private void block(Claim claim, Map<InetAddress, Entry> entries) throws IOException {
        List<InetAddress> all = addresses.get(claim.suspect());
        if (all == null) {
            throw new IOException("cephBlocklist.hosts does not list host " + claim.suspect());
        }
        for (InetAddress address : all) {
            // Ceph keeps the expiry of an entry that is added again. If agents removed it first, one of them could do
            // so after another has given a permit.
            if (entries.get(address) == Entry.EXPIRING) {
                throw new IOException("the entry for " + address.getHostAddress()
                        + " expires; remove it with ceph osd blocklist rm, and the agents add a lasting one");
            }
        }
        List<InetAddress> missing =
                all.stream().filter(it -> !entries.containsKey(it)).toList();
        if (!missing.isEmpty() && isRejoining(claim.token())) {
            return;
        }
        blocked.remove(claim.token());
        missingSinceNs.remove(claim.token());
        for (InetAddress address : missing) {
            if (!add(claim, address)) {
                return;
            }
        }
        blocked.add(claim.token());
    }

    /** If peers put a removed entry back at once, a host whose storages are on Ceph could never join. */
    private boolean isRejoining(FenceToken token) {
        return blocked.contains(token)
                && host.nowNs() - missingSinceNs.computeIfAbsent(token, it -> host.nowNs()) < REJOIN.toNanos();
    }

    /** False if the host is back: an add on an old record would cut its disks. One timeout covers read and add. */
    private boolean add(Claim claim, InetAddress address) throws IOException {
        long endNs = host.nowNs() + timeout.toNanos();
        if (!fenced(host.readRecord(timeout)).contains(claim)) {
            return false;
        }
        long leftMs = (endNs - host.nowNs()) / 1_000_000;
        if (leftMs <= 0) {
            throw new IOException("reading the record took all of cephBlocklist.timeout");
        }
        blocklist.add(address, Duration.ofMillis(leftMs));
        LOG.info("blocklist: added host={} address={}", claim.suspect(), address.getHostAddress());
        return true;
    }

    /** Says why this host stays listed; empty if it does not. */
    private String lift(Map<InetAddress, Entry> entries) throws IOException {
        for (InetAddress address : addresses.getOrDefault(self, List.of())) {
            Entry entry = entries.get(address);
            if (entry != null) {
                String obstacle = entry == Entry.LASTING ? obstacle() : "no agent made the entry";
                if (!obstacle.isEmpty()) {
                    return "host " + self + " stays on Ceph's blocklist as " + address.getHostAddress() + ": "
                            + obstacle;
                }
                blocklist.remove(address, timeout);
                LOG.info("blocklist: removed host={} address={}", self, address.getHostAddress());
            }
        }
        return "";
    }

    /** A fenced incarnation cannot renew, so a renewal after the listing shows that the entry is an earlier one's. */
    private String obstacle() throws IOException {
        long listedNs = host.nowNs();
        while (!isPastFence(host.state(), listedNs)) {
            if (host.nowNs() - listedNs >= timeout.toNanos()) {
                return "its old VMs are not proven gone";
            }
            host.sleep(POLL);
        }
        return host.sendsForEndedProcesses() ? "its kernel still sends data of ended processes" : "";
    }

    private static boolean isPastFence(LocalHost.State state, long listedNs) {
        return state.between() || state.renewedNs() > listedNs;
    }
}
