package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller that repeats its request without waiting. */
class PollingCallerTest {
    @Test
    void readsTheRefusalThatCameBetweenTwoCallsOnce(@TempDir Path directory) {
        try (Rig rig = new Rig(directory)) {
            VmId vm = new VmId(new UUID(1, 1));
            JsonObject body = new JsonObject()
                    .put("vm", vm.toString())
                    .put("lastHost", "h1")
                    .put("destination", "h2")
                    .put("requestId", "r");
            rig.cell.run("h1", vm);
            rig.cell.powerLoss("h1");
            assertThat(rig.ask(body).statusCode()).isEqualTo(202);
            rig.cell.agent("h1").listen();
            Waits.until("the refusal", () -> rig.get("/v1/decisions").body().contains("host-alive"));

            JsonObject missed = new JsonObject(rig.ask(body).body());

            assertThat(missed.getMap()).containsEntry("reason", "host-alive").containsEntry("round", 1);
            assertThat(new JsonObject(rig.ask(body).body()).getInteger("round")).isEqualTo(2);
        }
    }
}
