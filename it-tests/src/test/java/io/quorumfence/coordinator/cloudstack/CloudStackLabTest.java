package io.quorumfence.coordinator.cloudstack;

import static io.quorumfence.lab.cell.LiveCell.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorumfence.check.Evidence;
import io.quorumfence.check.Finding;
import io.quorumfence.check.Judge;
import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.watch.Timeline;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.cloudstack.TestCloudApi;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real agents, etcd, libvirt and hook under the CloudStack test server. */
@Nightly
class CloudStackLabTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final YAMLMapper YAML = new YAMLMapper();

    private final Map<String, TestCloud.Host> hosts = new HashMap<>();
    private LiveCell cell;
    private TestCloudServer server;
    private @Nullable Process relay;

    @AfterEach
    void stop() {
        if (relay != null) {
            relay.destroyForcibly();
        }
        if (server != null) {
            server.close();
        }
        if (cell != null) {
            cell.close();
        }
        System.clearProperty("qf.classpath");
    }

    @Test
    void cloudStackRestartsTheVmOfAHostThatLostItsPower() throws IOException {
        long lostNs = cell.ground().powerOff("h1");
        await(() -> cell.disks().isWriting("v1", "h2"), PATIENCE, "v1 does not run on h2");
        long toldMs = msFromProof("h1", "startVirtualMachine");
        System.out.printf("CloudStack: first startVirtualMachine %d ms after the proof%n", toldMs);
        assertThat(toldMs).isBetween(0L, 15_000L);

        cell.lab().box("h1").powerOn();
        await(() -> server.with(() -> host("h1").resourceState).equals("Enabled"), PATIENCE, "h1 stays degraded");
        server.after(0, () -> server.cloud.agentConnects(host("h1")));
        await(() -> server.with(server.api::annotationCount) == 0, PATIENCE, "the comment stays");
        await(() -> cell.hasJoined("h1"), PATIENCE, "h1 does not see the others");

        restartsTheVmThatTheHookRefused();

        assertThat(Judge.judge(cell.evidence(0), lostNs).get("I1"))
                .extracting(Finding::verdict)
                .isEqualTo(Finding.Verdict.OK);
        String shown = cell.lab().managementServer().qf("cloudstack").run().out();
        assertThat(shown)
                .contains(
                        "declareHostAsDegraded succeeded",
                        "cancelHostAsDegraded succeeded",
                        "calling startVirtualMachine");
        assertThat(shown + Files.readString(cell.lab().dir().resolve("coord1/coordinator.log")))
                .doesNotContain(TestCloudServer.API_KEY, TestCloudServer.SECRET_KEY);
    }

    /** As on LINSTOR, where CloudStack can find a host Down before the proof. */
    private void restartsTheVmThatTheHookRefused() {
        cell.ground().powerOff("h2");
        server.after(0, () -> server.cloud.findsDown(host("h2")));
        await(() -> cell.disks().isWriting("v1", "h1"), PATIENCE, "v1 does not run on h1");
        long startedMs = msFromProof("h2", "startVirtualMachine");
        System.out.printf("CloudStack: startVirtualMachine %d ms after the proof%n", startedMs);
    }

    private TestCloud.Host host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    @BeforeEach
    void boot() throws IOException {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        System.setProperty(
                "qf.classpath", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        LabPlan plan = new LabPlan(
                Labs.freshId(),
                3,
                List.of(new LabPlan.Storage("s1", LabPlan.Storage.Kind.ETCD)),
                Profile.NORMAL,
                Map.of("hook", Map.of("mode", "enforce")),
                Map.of(),
                1,
                List.of("v1"),
                "cycle",
                Duration.ofSeconds(1),
                true);
        cell = LiveCell.boot(plan, Checkout.find(), new Timeline(), line -> {});
        server = new TestCloudServer((vm, host) ->
                cell.lab().virsh(host, "v1", List.of("create", "{xml}")).code() == 0);
        for (String host : plan.hosts()) {
            String address = cell.lab().managementServer().addressOf(host);
            hosts.put(host, server.with(() -> server.cloud.addHost(host, address)));
        }
        server.with(() -> server.cloud.addVm(plan.uuidOf("v1"), host("h1")));
        connectCoordinator();
        cell.awaitJoined();
        cell.startFirst(Map.of("v1", "h1"));
    }

    /** The coordinator has a network of its own. A relay there leads back to this process. */
    private void connectCoordinator() throws IOException {
        Path home = cell.lab().dir().resolve("coord1");
        Path port = home.resolve("cloudstack.port");
        Path self = Files.writeString(
                home.resolve("test.pid"), ProcessHandle.current().pid() + "\n");
        relay = new ProcessBuilder(
                        "nsenter",
                        "--net",
                        "--target=" + cell.lab().coordinators().pid(1).orElseThrow(),
                        Checkout.find().labPrograms().resolve("qf-relay").toString(),
                        port.toString(),
                        self.toString(),
                        "127.0.0.1:" + server.port())
                .start();
        await(() -> Files.exists(port), PATIENCE, "the relay does not start");
        String url = "http://127.0.0.1:" + Files.readString(port).strip();
        JsonNode config = YAML.readTree(home.resolve("coordinator.yaml").toFile());
        ((ObjectNode) config.at("/cells/0"))
                .set(
                        "cloudstack",
                        YAML.readTree(TestCloudServer.section(home, url).encode()));
        cell.lab().coordinators().kill(1);
        YAML.writeValue(home.resolve("coordinator.yaml").toFile(), config);
        cell.lab().coordinators().start(1);
    }

    /** From the first status of any agent that shows the proof, to the arrival of the last such request. */
    private long msFromProof(String host, String command) {
        long provenNs = cell.agents().views().stream()
                .filter(view -> view.claims().stream()
                        .anyMatch(claim -> claim.isProven() && claim.suspect().equals(host)))
                .mapToLong(Evidence.View::atNs)
                .min()
                .orElseThrow();
        long calledMs = server.with(() -> server.api.changes.stream()
                .filter(change -> change.command().equals(command))
                .mapToLong(TestCloudApi.Change::atMs)
                .max()
                .orElseThrow());
        return calledMs - TimeUnit.NANOSECONDS.toMillis(provenNs);
    }
}
