package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code GET /v1/events}. */
class EventHistoryTest {
    private static final String VM = "aaaaaaaa-2222-3333-4444-555555555555";

    private static List<String> kinds(Rig rig, String query) {
        return new JsonObject(rig.get("/v1/events?" + query).body())
                .getJsonArray("events").stream()
                        .map(event -> ((JsonObject) event).getString("kind"))
                        .filter(kind -> !kind.equals("pending") && !kind.endsWith("reachable"))
                        .toList();
    }

    @Test
    void aFailoverIsRecordedInOrderAndSurvivesARestart(@TempDir Path directory) {
        try (Rig rig = new Rig(directory)) {
            JsonObject ask = JsonObject.of("vm", VM, "lastHost", "h1", "destination", "h2", "wait", "30s");
            rig.cell.run("h1", VmId.of(VM));
            rig.ask(ask);
            rig.send(rig.url(), "POST", "/v1/fence-requests", "{\"host\":\"h1\",\"wait\":\"30s\"}", "application/json");
            Waits.until(
                    "the metric shows the status",
                    () -> rig.get("/metrics").body().contains("quorumfence_failures_survived{cell=\"lab1\"} 2.0"));
            Waits.until("h1 lists the VM", () -> rig.get("/v1/hosts/h1").body().contains("vm-1"));
            rig.cell.powerLoss("h1");
            Waits.until("h1 is suspected", () -> kinds(rig, "").contains("suspected"));
            rig.cell.provenByTime("h1", "h3");
            rig.ask(ask);
            rig.cell.run("h2", VmId.of(VM));
            Waits.until("the VM has moved", () -> kinds(rig, "").contains("vm-moved"));
            rig.cell.boot("h1");
            Waits.until("h1 is back", () -> kinds(rig, "").contains("host-up"));
            rig.restart();

            assertThat(kinds(rig, "host=h1"))
                    .containsExactly(
                            "host-up",
                            "vm-moved",
                            "allow",
                            "vm-ended",
                            "fenced",
                            "suspected",
                            "failed",
                            "host-down",
                            "refuse",
                            "refuse");
            assertThat(kinds(rig, "vm=" + VM.toUpperCase(Locale.ROOT)))
                    .containsExactly("vm-moved", "allow", "vm-ended", "refuse");
            assertThat(rig.get("/v1/incidents").body())
                    .containsOnlyOnce("\"id\":\"h1-1\"")
                    .contains("1 VM was running again");
            assertThat(rig.get("/v1/events?kind=vm-moved").body()).contains("\"incident\":\"h1-1\"");
            assertThat(List.of("cell=other", "untilMs=1", "kind=x'--"))
                    .allMatch(query -> kinds(rig, query).isEmpty());
            assertThat(rig.get("/v1/events?sinceMs=today").statusCode()).isEqualTo(400);
        }
    }
}
