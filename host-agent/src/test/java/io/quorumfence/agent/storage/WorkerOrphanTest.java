package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The workers of an agent that was killed end by themselves, and its successor goes on. */
class WorkerOrphanTest {
    @TempDir
    private Path directory;

    /** Runs in a JVM of its own: opens a worker, beats once, names the worker's process and waits to be killed. */
    public static final class Victim {
        public static void main(String[] args) throws Exception {
            StorageBench bench = new StorageBench(Path.of(args[0]));
            StorageAgent agent = bench.agent(H1, S1).opened(S1);
            agent.goodBeat(S1);
            System.out.println("lane " + bench.workerOf("h1", S1).pid());
            System.out.flush();
            System.in.read();
        }
    }

    @Test
    void aWorkerEndsWithTheAgentThatWasKilled() throws Exception {
        try (StorageBench bench = new StorageBench(directory)) {
            bench.format(S1);
            Process victim = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xshare:auto",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Victim.class.getName(),
                            directory.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try {
                ProcessHandle worker = ProcessHandle.of(workerOf(victim)).orElseThrow();
                victim.destroyForcibly();
                worker.onExit().get(20, TimeUnit.SECONDS);
                assertThat(worker.isAlive()).isFalse();
                bench.agent(H1, S1).opened(S1).goodBeat(S1);
            } finally {
                victim.destroyForcibly();
            }
        }
    }

    private static long workerOf(Process victim) throws Exception {
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(victim.getInputStream(), StandardCharsets.UTF_8));
        String line = lines.readLine();
        while (line != null && !line.startsWith("lane ")) {
            line = lines.readLine();
        }
        assertThat(line).isNotNull();
        return Long.parseLong(line.substring("lane ".length()));
    }
}
