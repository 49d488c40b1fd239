package io.quorumfence.coordinator.cloudstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.ReadSnapshot;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.cloudstack.core.CloudSnapshot;
import io.quorumfence.coordinator.cloudstack.core.CloudVm;
import io.quorumfence.coordinator.cloudstack.core.VmKind;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client reads the sizes, capacities and errors that real management servers sent. */
class CapacityRepliesTest {
    private static final String NEWER = "4.22.1.0/";
    private static final String CLUSTER = "9087e9cb-06cb-47d2-aedc-94fb32c11990";
    private static final VmId VM = VmId.of("625f64e6-a9e0-4124-b849-76d07e596398");
    private static final VmId ROUTER = VmId.of("c1ef425b-bc6c-4c70-ac9d-0a9a1a868e92");

    /** @param file names the recorded reply to a command */
    private static ManagementApi answering(UnaryOperator<String> file) {
        return new ManagementApi(new ManagementLink() {
            @Override
            public Future<JsonObject> send(String command, Map<String, String> query) {
                return Future.succeededFuture(RealReplies.recordedAt(file.apply(command)));
            }

            @Override
            public Future<?> pause(long ms) {
                return Future.succeededFuture();
            }
        });
    }

    private static CloudSnapshot snapshotWithout(String... denied) {
        ManagementApi api = answering(command -> NEWER
                + (command.equals("listApis")
                        ? "listApis-denied"
                        : Set.of(denied).contains(command) ? "command-denied" : command));
        return new CapacityReader(new CloudStackCalls(api))
                .snapshot(new ReadSnapshot(Map.of(VM, VmKind.USER, ROUTER, VmKind.ROUTER), Set.of(CLUSTER), null, 0))
                .result();
    }

    private static CloudVm.Details details(CloudSnapshot snapshot, VmId vm) {
        return Objects.requireNonNull(snapshot.vms().get(vm)).details();
    }

    @Test
    void readsSizesNetworksAndCapacity() {
        CloudSnapshot read = snapshotWithout("listConfigurations");
        assertThat(details(read, VM).size()).isEqualTo(new CloudSize(1L << 30, 500));
        assertThat(details(read, ROUTER).size()).isEqualTo(new CloudSize(512L << 20, 500));
        assertThat(details(read, VM).networks())
                .hasSize(1)
                .isSubsetOf(details(read, ROUTER).networks());
        assertThat(read.capacity().hosts().get(0).total()).isEqualTo(new CloudSize(128L << 30, 128_000));
        assertThat(read.capacity().hosts().get(0).allocated()).isEqualTo(new CloudSize(8_704L << 20, 4_500));
    }

    @Test
    void aNarrowRoleGetsTheDefaultThresholdAndNoRouterSize() {
        CloudSnapshot read = snapshotWithout("listConfigurations", "listServiceOfferings");
        assertThat(details(read, ROUTER).size()).isNull();
        assertThat(read.capacity().thresholds())
                .hasEntrySatisfying(CLUSTER, limit -> assertThat(limit.memory()).isEqualTo(0.85));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.19.1.2/stop-same-jobid-pending", NEWER + "stop-same-jobid-ended"})
    void recognisesAUsedJobId(String file) {
        assertThat(answering(any -> file)
                        .request("stopVirtualMachine", Map.of())
                        .cause())
                .isInstanceOfSatisfying(
                        ManagementApi.Refused.class,
                        no -> assertThat(no.isDuplicate()).isTrue());
    }

    @Test
    void tellsAFailedJobFromARefusedRequest() {
        assertThat(answering(any -> NEWER + "job-forced-stop-denied")
                        .hasSucceeded("job")
                        .cause())
                .isInstanceOfSatisfying(
                        ManagementApi.Refused.class,
                        no -> assertThat(no.isOfJob).isTrue());
    }
}
