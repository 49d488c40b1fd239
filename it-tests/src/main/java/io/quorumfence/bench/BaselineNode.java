package io.quorumfence.bench;

import io.quorumfence.agent.cluster.CellCluster;
import io.quorumfence.agent.cluster.ClusterSettings;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.model.CellId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A clustered Vert.x and Hazelcast node that does nothing else: what an agent's libraries cost at rest. It has the
 * agent's JVM options and cluster settings, and a cluster of its own.
 */
public final class BaselineNode {
    /** The name of its process, which tells it from the agent's JVM. */
    static final String PROGRAM = "baseline";

    private static final int PORT = 5801;
    private static final String JOINED = "baseline-joined";

    private BaselineNode() {}

    /** Starts one on each host, and waits until they have found each other. */
    static void startOn(LiveCell cell, Checkout checkout) {
        List<String> java = checkout.agentJvm();
        List<String> addresses = cell.plan().hosts().stream()
                .map(cell.lab().managementServer()::addressOf)
                .toList();
        for (Box box : cell.lab().boxes()) {
            box.inside("ln", "-s", java.get(0), "/run/" + PROGRAM).check("cannot name the baseline");
            box.daemon("sh", "-c", "exec setsid -f \"$@\" >/var/log/qf/baseline.log 2>&1", "sh", "/run/" + PROGRAM)
                    .with(java.subList(1, java.size()).toArray())
                    .with("-cp", System.getProperty("java.class.path"), BaselineNode.class.getName())
                    .with(cell.lab().managementServer().addressOf(box.name()))
                    .with(addresses.toArray())
                    .check("cannot start the baseline on " + box.name());
        }
        for (Box box : cell.lab().boxes()) {
            LiveCell.await(
                    () -> Files.exists(box.logs().resolve(JOINED)),
                    Duration.ofMinutes(2),
                    "the baseline on " + box.name() + " does not join its cluster");
        }
    }

    /** Takes its own address, then those of all nodes. Runs until its host is powered off. */
    public static void main(String[] words) throws IOException, InterruptedException {
        List<String> members = List.of(words).subList(1, words.length);
        CellCluster cluster = new CellCluster(new ClusterSettings(new CellId(PROGRAM), words[0], members, PORT));
        cluster.start();
        while (cluster.status().members() < members.size()) {
            Thread.sleep(200);
        }
        Files.createFile(Path.of("/var/log/qf", JOINED));
        new CountDownLatch(1).await();
    }
}
