package io.quorumfence.coordinator.protocol.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the server writes, {@code qf} reads back. */
class ApiReaderTest {
    private static <T extends Record> T again(T view, Class<T> type) {
        return ApiReader.read(new JsonObject(ApiJson.text(view)), type);
    }

    @Test
    void readsBackNestedRecordsEnumsMapsAndRenamedFields() {
        VmCondition vm = new VmCondition("id", "db", VmState.DOWN, "h1", null, "no-host", "Why.", "Do.", List.of());
        Host host = new Host(
                "h1",
                "silent",
                "silent",
                null,
                5L,
                null,
                null,
                false,
                null,
                null,
                null,
                null,
                Map.of("id", "db"),
                null,
                List.of(),
                new HostCondition(
                        "h1",
                        HostState.UP,
                        "",
                        "",
                        SelfFencing.UNAVAILABLE,
                        false,
                        0,
                        List.of(),
                        null,
                        false,
                        "",
                        List.of()),
                null);
        HostDetail detail = new HostDetail(
                host,
                "c",
                new Failover(1, 1, null, 0, "", null, null, null),
                null,
                null,
                null,
                List.of(),
                List.of(),
                null,
                List.of(vm));
        Receipts.VmClass changed = new Receipts.VmClass("id", "ignore", List.of("h2"));
        Problem problem = new Problem("t", "Title.", 409, "code", "detail", false, null);
        BatchAnswer batch = new BatchAnswer(
                null, null, 1, Map.of("NOT-ASKED", 1), List.of(new BatchAnswer.Result("r", 409, problem)));

        assertThat(again(detail, HostDetail.class)).isEqualTo(detail);
        assertThat(again(changed, Receipts.VmClass.class)).isEqualTo(changed);
        assertThat(again(batch, BatchAnswer.class)).isEqualTo(batch);
    }

    @Test
    void ignoresUnknownFieldsAndRefusesWrongTypes() {
        assertThat(ApiReader.read(JsonObject.of("detail", "soon", "later", 1), Receipts.PermitEnding.class))
                .isEqualTo(new Receipts.PermitEnding(0, "soon"));
        for (JsonObject wrong : List.of(JsonObject.of("verdict", "splendid"), JsonObject.of("cells", "none"))) {
            assertThatThrownBy(() -> ApiReader.read(wrong, Status.class)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
