package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.peer.MemberTls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This host's part in the cell's Hazelcast cluster, whose fencing lock keeps peers from fencing the same host at once.
 * It joins in the background, and again whenever its member has stopped. Nothing waits for it; until it has joined
 * there are simply no locks.
 *
 * <p>All methods may be called from any thread and never block.
 */
public final class CellCluster {
    private static final Logger LOG = LoggerFactory.getLogger(CellCluster.class);
    private static final long RETRY_MS = 2_000;

    private final ClusterSettings settings;
    private final Optional<MemberTls> tls;
    final Periodic starter = Periodic.every("qf-cluster", Duration.ofMillis(RETRY_MS), this::tend);

    volatile @Nullable ClusterNode joined;
    private volatile boolean started;
    private String lastFailure = "";

    /** A member that talks only to holders of a host's certificate. */
    public CellCluster(ClusterSettings settings, MemberTls tls) {
        this.settings = settings;
        this.tls = Optional.of(tls);
    }

    /** Begins to join; returns at once. */
    public void start() {
        started = true;
        starter.runNow();
    }

    /** The addresses in the local copy of the member list; empty unless joined. */
    List<String> memberAddresses() {
        ClusterNode now = joined;
        try {
            return now == null || !now.isRunning()
                    ? List.of()
                    : now.hazelcast().getCluster().getMembers().stream()
                            .map(member -> member.getAddress().getHost())
                            .toList();
        } catch (HazelcastInstanceNotActiveException e) {
            return List.of(); // It stopped after the check, which must not fail the agent's status.
        }
    }

    public ClusterStatus status() {
        int members = memberAddresses().size();
        if (members > 0) {
            return new ClusterStatus(ClusterStatus.State.JOINED, members);
        }
        return new ClusterStatus(started ? ClusterStatus.State.JOINING : ClusterStatus.State.OFF, 0);
    }

    Optional<ClusterLocks> locks() {
        ClusterNode now = joined;
        return now != null && now.isRunning() ? Optional.of(now.locks()) : Optional.empty();
    }

    /** Joins whenever nothing is joined: at the start, after a failure, after Hazelcast has given itself up. */
    private synchronized void tend() {
        try {
            ClusterNode now = joined;
            if (now != null && !now.isRunning()) {
                LOG.warn("the Hazelcast member of cell {} stopped; it joins again", settings.cell());
                leave();
            }
            if (joined == null) {
                join();
            }
        } catch (Exception e) { // Future.await throws checked exceptions that it does not declare.
            failed(e);
        }
    }

    private void join() throws GeneralSecurityException, IOException {
        requireAddress();
        ClusterNode node = ClusterNode.join(settings, tls);
        joined = node;
        lastFailure = "";
        LOG.info(
                "joined the Hazelcast cluster of cell {} on {}:{}, with {} members",
                settings.cell(),
                settings.own(),
                settings.port(),
                node.hazelcast().getCluster().getMembers().size());
    }

    /** Hazelcast would report a missing address as a port in use. */
    private void requireAddress() throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(settings.own(), 0));
        } catch (BindException e) {
            throw new IOException("this host does not have that address yet", e);
        }
    }

    synchronized void leave() {
        ClusterNode now = joined;
        joined = null;
        if (now != null) {
            now.leave();
        }
    }

    private void failed(Throwable cause) {
        String why = String.valueOf(cause.getMessage()).replaceAll("\\p{Cntrl}+", " ");
        if (!why.equals(lastFailure)) {
            lastFailure = why;
            LOG.warn(
                    "cannot join the Hazelcast cluster of cell {} on {}:{}: {}; retrying every {} ms",
                    settings.cell(),
                    settings.own(),
                    settings.port(),
                    why,
                    RETRY_MS);
        }
    }
}
