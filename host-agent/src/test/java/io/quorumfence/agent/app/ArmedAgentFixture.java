package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.fencing.local.InMemoryTempDir;
import io.quorumfence.agent.peer.TlsFiles;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A real agent and its keeper on loopback, armed for one stand-in VM. Its watchdog is a FIFO that resets nothing. */
abstract class ArmedAgentFixture {
    private static final long LIMIT_S = 120;

    @TempDir
    Path directory;

    @TempDir(factory = InMemoryTempDir.class)
    Path memory;

    private RandomAccessFile watchdog;
    Process agent;
    private BufferedReader log;
    private AgentConfig config;
    Process vm;

    @BeforeEach
    void anAgentWithAVm() throws Exception {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
        Path fifo = directory.resolve("watchdog");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor())
                .isZero();
        watchdog = new RandomAccessFile(fifo.toFile(), "rw"); // a keeper does not open one that nobody reads
        Path program = Files.copy(Path.of("/bin/sh"), directory.resolve("qfvm-" + UUID.randomUUID()));
        configure(program.getFileName().toString());
        initialise("agent.yaml");
        config = AgentConfigFile.read(file());
        startAgent();
        String uuid = UUID.randomUUID().toString();
        vm = new ProcessBuilder(program.toString(), "-c", "read -r line", "-uuid", uuid).start();
        awaitLine("This host arms its watchdog"); // for its VM
    }

    /** With an address of this run's own; the ports are the product's. */
    private void configure(String program) throws Exception {
        TlsFiles tls = new TestAuthority(directory).host("h1");
        Files.writeString(directory.resolve("mac.key"), "5a".repeat(32) + "\n");
        ThreadLocalRandom any = ThreadLocalRandom.current();
        String address = "127." + any.nextInt(32, 224) + "." + any.nextInt(1, 255) + ".1";
        Files.writeString(directory.resolve("agent.yaml"), """
                cell: lab1
                host: h1
                profile: patient
                run: MEMORY/run
                journal: @/journal
                watchdog: {kind: fifo-lab, device: @/watchdog}
                planes: [management]
                members:
                  - {host: h1, addresses: {management: ADDRESS}}
                storages:
                  - {id: s1, path: @/s1.cell}
                security:
                  macKeyFile: @/mac.key
                  tls: {ca: CA, certificate: CERT, key: TLSKEY}
                libvirt: {driver: process, accept: loopback-demo, program: PROGRAM, poll: 200ms}
                """.replace("@", directory.toString())
                .replace("MEMORY", memory.toString())
                .replace("ADDRESS", address)
                .replace("CA", tls.ca().toString())
                .replace("CERT", tls.certificate().toString())
                .replace("TLSKEY", tls.key().toString())
                .replace("PROGRAM", program));
    }

    @AfterEach
    void end() throws Exception {
        vm.destroyForcibly().waitFor();
        agent.destroyForcibly().waitFor();
        watchdog.close();
        System.clearProperty("qf.native");
        endKeeper();
    }

    /** It outlives its agent; the third word of its page is its pid. */
    private void endKeeper() throws IOException {
        byte[] page = Files.readAllBytes(memory.resolve("run/keeper"));
        long pid = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN).getLong(16);
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }

    void initialise(String config, String... more) {
        List<String> words = new ArrayList<>(List.of("storage-init", "--capacity", "4", "--config"));
        words.add(directory.resolve(config).toString());
        words.addAll(List.of(more));
        assertThat(AgentMain.commandLine().execute(words.toArray(String[]::new)))
                .isZero();
    }

    void awaitLine(String part) throws IOException {
        String line = log.readLine();
        while (line != null && !line.contains(part)) {
            line = log.readLine();
        }
        assertThat(line).as("it ended without a word of " + part).isNotNull();
    }

    final void startAgent() throws IOException {
        String java = System.getProperty("java.home") + "/bin/java";
        List<String> words =
                new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
        words.addAll(List.of("-Dqf.native=" + System.getProperty("qf.native"), AgentMain.class.getName()));
        words.addAll(List.of("--config", directory.resolve("agent.yaml").toString()));
        agent = new ProcessBuilder(words).redirectErrorStream(true).start();
        // One that hangs must not hang the test, which reads what it says.
        CompletableFuture.delayedExecutor(LIMIT_S, TimeUnit.SECONDS).execute(agent::destroyForcibly);
        log = agent.inputReader();
    }

    void killAgent() throws InterruptedException {
        agent.destroyForcibly().waitFor();
    }

    Path file() {
        return directory.resolve("agent.yaml");
    }

    JsonObject awaitStatus(Predicate<JsonObject> wanted) throws InterruptedException {
        try (AgentPages pages = new AgentPages(config)) {
            do {
                Optional<JsonObject> status = pages.status().filter(wanted);
                if (status.isPresent()) {
                    return status.get();
                }
            } while (!agent.waitFor(100, TimeUnit.MILLISECONDS));
        }
        throw new AssertionError("the agent ended before its status was as expected");
    }
}
