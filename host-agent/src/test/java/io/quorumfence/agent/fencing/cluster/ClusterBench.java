package io.quorumfence.agent.fencing.cluster;

import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.peer.MemberTls;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Ports;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Clusters of hosts 127.0.0.1, 127.0.0.2 and so on, under one free port and a cell name of their own. */
final class ClusterBench implements AfterEachCallback {
    private static final long WAIT_MS = 60_000;

    private static final Set<HostId> HOSTS =
            IntStream.rangeClosed(1, 99).mapToObj(i -> new HostId("h" + i)).collect(Collectors.toSet());

    private final List<CellCluster> opened = new ArrayList<>();
    private final Vertx vertx = Vertx.vertx(EventLoops.options(1));
    private final Path directory;
    private final TestAuthority authority;

    ClusterBench() {
        try {
            directory = Files.createTempDirectory("qf-cluster");
            authority = new TestAuthority(directory);
        } catch (Exception e) {
            throw new IllegalStateException("no authority for the test", e);
        }
    }

    /** The cell's certificate with this common name. */
    TlsFiles files(String name) {
        try {
            return authority.host(name);
        } catch (Exception e) {
            throw new IllegalStateException("no certificate for " + name, e);
        }
    }

    MemberTls tls(TlsFiles files) {
        return new MemberTls(files, HOSTS, vertx);
    }

    /** Begins to join with hosts 1 to {@code n} and waits until they see each other. */
    List<CellCluster> joined(int n) throws Exception {
        int port = Ports.reserve();
        CellId cell = new CellId("test-" + UUID.randomUUID());
        List<CellCluster> hosts = IntStream.rangeClosed(1, n)
                .mapToObj(i -> host(cell, i, n, port))
                .toList();
        hosts.forEach(CellCluster::start);
        await(() -> hosts.stream().allMatch(host -> host.status().members() == n));
        return hosts;
    }

    /** A host that is not started. */
    CellCluster host(CellId cell, int position, int n, int port) {
        List<String> members =
                IntStream.rangeClosed(1, n).mapToObj(i -> "127.0.0." + i).toList();
        CellCluster made = new CellCluster(
                new ClusterSettings(cell, "127.0.0." + position, members, port), tls(files("h" + position)));
        return closedAfterwards(made);
    }

    CellCluster closedAfterwards(CellCluster cluster) {
        opened.add(cluster);
        return cluster;
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (CellCluster cluster : opened) {
            cluster.starter.close();
            cluster.leave();
        }
        vertx.close().await(30, TimeUnit.SECONDS);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    /** Waits for a state that no future tells of: another process's view of the membership. */
    static void await(BooleanSupplier condition) throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNs > 0) {
                throw new AssertionError("not reached within " + WAIT_MS + " ms");
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    static ClusterNode node(CellCluster cluster) {
        return Objects.requireNonNull(cluster.joined);
    }

    /** The member dies without a word to the others. */
    static void terminate(CellCluster cluster) {
        node(cluster).hazelcast().getLifecycleService().terminate();
    }
}
