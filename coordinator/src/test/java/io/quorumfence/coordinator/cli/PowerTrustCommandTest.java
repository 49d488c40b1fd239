package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf power trust} through a coordinator to fake agents. */
class PowerTrustCommandTest {
    private static final String PATH = "/v1/hosts/h1/power/trust";
    private static final String TRUST = "power trust h1 --by ann --why firmware";

    @TempDir
    Path directory;

    private final QfRun qf = new QfRun();
    private Rig rig;

    @BeforeEach
    void aCell() {
        rig = new Rig(directory);
        rig.cell.agent("h2").calls.put(PATH, body -> Optional.of(JsonObject.of("host", "h1", "wasDistrusted", true)));
        for (String host : List.of("h1", "h3")) {
            rig.cell
                    .agent(host)
                    .calls
                    .put(PATH, body -> Optional.of(JsonObject.of("host", "h1", "wasDistrusted", false)));
        }
        Waits.until("healthy", () -> run("status") == 0);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private int run(String line) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), line.split(" ", -1));
    }

    @Test
    void clearsTheDistrustAndRecordsWhoDid() {
        assertThat(run(TRUST)).as(qf.err).isZero();
        assertThat(qf.out).isEqualTo("The fence devices of h1 are no longer distrusted on h2.\n");

        Waits.until("recorded", () -> run("decisions") == 0 && qf.out.contains("trust-device"));
        assertThat(qf.out).contains("operator ann", "firmware", "cleared on h2");
    }

    @Test
    void namesAnAgentThatDidNotTakeTheOrder() {
        rig.cell.agent("h3").calls.put(PATH, body -> Optional.of(new JsonObject()));

        assertThat(run(TRUST)).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("no longer distrusted on h2", "h3 may still distrust them");
    }

    @Test
    void refusesAnUnknownHostAndAMissingReason() {
        assertThat(run("power trust h9 --why firmware")).isNotZero();
        assertThat(qf.err).contains("h9").hasLineCount(1);
        assertThat(run("power trust h1")).isEqualTo(Exit.USAGE);
    }
}
