package io.quorumfence.coordinator.cloudstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.cloudstack.core.CloudCapacity;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast;
import io.quorumfence.coordinator.cloudstack.core.CloudHost;
import io.quorumfence.coordinator.cloudstack.core.CloudPool;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.cloudstack.core.HostMapping;
import io.quorumfence.coordinator.cloudstack.core.HostTags;
import io.quorumfence.coordinator.config.CloudStackSettings;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The link is a stand-in, so no address of a pool is reached. */
class PoolReaderTest {
    private static final CloudHost HOST = new CloudHost(
            "1",
            "kvm1.example.org",
            "192.0.2.1",
            "c",
            "Up",
            "Enabled",
            false,
            List.of(),
            List.of(),
            0,
            CloudHost.Guests.NONE);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NetworkFilesystem | 192.0.2.9        | CLUSTER | c | 1 | true  | ''
            NetworkFilesystem | 192.0.2.9        | CLUSTER | c | 1 | false | .* 192.0.2.9 .* does not answer.*
            NetworkFilesystem | 2001:db8::9      | ZONE    | z | 1 | false | The NFS server 2001:db8::9 of .*
            NetworkFilesystem | 192.0.2.9        | CLUSTER | d | 1 | false | ''
            NetworkFilesystem | 192.0.2.9        | CLUSTER | c | 0 | false | ''
            NetworkFilesystem | 192.0.2.1        | CLUSTER | c | 1 | true  | .* runs on kvm1.*
            NetworkFilesystem | storage_1        | CLUSTER | c | 1 | true  | .* runs on kvm1.*
            Linstor           | http://KVM1:3370 | CLUSTER | c | 1 | true  | The LINSTOR controller KVM1 .* runs on .*
            SharedMountPoint  | localhost        | CLUSTER | c | 1 | false | ''
            """)
    void findsAServerThatIsSilentOrOnAHost(
            String type, String address, String scope, String place, long allocated, boolean answers, String fault) {
        JsonObject pool = JsonObject.of("name", "p", "type", type, "ipaddress", address, "scope", scope)
                .put(scope.equals("ZONE") ? "zoneid" : "clusterid", place)
                .put("disksizeallocated", allocated);
        Future<Optional<JsonArray>> answer = answers
                ? Future.succeededFuture(
                        Optional.of(JsonArray.of(JsonObject.of("name", "kvm1", "connection_status", "ONLINE"))))
                : Future.failedFuture("timeout");

        List<CloudPool> pools = new PoolReader(new ManagementApi(link(pool, answer)))
                .read(List.of(JsonObject.of("clusterid", "c", "zoneid", "z")), Set.of("c"))
                .result();

        HostMapping mapping = new HostMapping(
                List.of(new HostId("h1")),
                (host, name) -> Set.of("192.0.2.1", "storage_1").contains(name),
                List.of(HOST));
        CloudCapacity capacity = new CloudCapacity(
                List.of(new CloudCapacity.HostLoad(HOST, new CloudSize(1, 1), new CloudSize(0, 0))), Map.of());
        assertThat(String.join(
                        "\n", new CloudForecast(capacity, mapping, Map.of(), HostTags.NONE, pools).storageFaults()))
                .matches(fault);
    }

    @ParameterizedTest
    @CsvSource({
        "Up, KVM, 1",
        "Up, Any, 1",
        "Disabled, KVM, 1",
        "PrepareForMaintenance, KVM, 1",
        "ErrorInMaintenance, KVM, 1",
        "Maintenance, KVM, 0",
        "Up, VMware, 0"
    })
    void asksOnlyPoolsOnWhichOurGuestsMayRun(String state, String hypervisor, int asked) {
        JsonObject pool = JsonObject.of("type", "NetworkFilesystem", "ipaddress", "192.0.2.9", "clusterid", "c");

        assertThat(read(pool.put("state", state).put("hypervisor", hypervisor), Future.failedFuture("timeout")))
                .hasSize(asked);
    }

    private static List<CloudPool> read(JsonObject pool, Future<Optional<JsonArray>> answer) {
        return new PoolReader(new ManagementApi(link(pool, answer)))
                .read(List.of(JsonObject.of("clusterid", "c")), Set.of("c"))
                .result();
    }

    @Test
    void readsTheNodesOfARealController() throws IOException {
        JsonArray nodes = new JsonArray(Files.readString(Path.of("src/test/resources/linstor-1.33.2/nodes.json")));
        JsonObject pool = JsonObject.of("type", "Linstor", "ipaddress", "http://192.0.2.9:3370", "clusterid", "c");

        List<CloudPool> pools = read(pool, Future.succeededFuture(Optional.of(nodes)));

        assertThat(pools.get(0).nodes())
                .contains(
                        new CloudPool.Node(List.of("kvm1", "192.0.2.11", "198.51.100.11"), "ONLINE"),
                        new CloudPool.Node(List.of("kvm4", "192.0.2.14"), "OFFLINE"),
                        new CloudPool.Node(List.of("kvm5", "192.0.2.15"), CloudPool.EVICTED));
    }

    @Test
    void anNfsServerAnswersWhileItAcceptsConnections() throws IOException {
        Vertx vertx = Vertx.vertx();
        try {
            ManagementLink link = new HttpManagementLink(vertx, new CloudStackSettings(List.of(), "", "", null, false));
            URI server;
            try (ServerSocket nfs = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
                server = URI.create("nfs://127.0.0.1:" + nfs.getLocalPort());
                assertThat(link.probe(server).await()).isEmpty();
            }
            assertThatThrownBy(() -> link.probe(server).await()).isInstanceOf(ConnectException.class);
        } finally {
            vertx.close().await();
        }
    }

    private static ManagementLink link(JsonObject pool, Future<Optional<JsonArray>> answer) {
        return new ManagementLink() {
            @Override
            public Future<JsonObject> send(String command, Map<String, String> query) {
                return Future.succeededFuture(
                        JsonObject.of("response", JsonObject.of("storagepool", JsonArray.of(pool))));
            }

            @Override
            public Future<Optional<JsonArray>> probe(URI server) {
                return answer;
            }

            @Override
            public Future<?> pause(long ms) {
                return Future.succeededFuture();
            }
        };
    }
}
