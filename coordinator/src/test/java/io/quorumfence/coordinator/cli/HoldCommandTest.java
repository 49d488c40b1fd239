package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf cell hold} through a coordinator to fake agents. */
class HoldCommandTest {
    @TempDir
    Path directory;

    private final QfRun qf = new QfRun();
    private final Map<String, Long> endMs = new ConcurrentHashMap<>();
    private final Set<String> withoutMajority = ConcurrentHashMap.newKeySet();
    private Rig rig;

    @BeforeEach
    void aCell() {
        rig = new Rig(directory);
        for (FakeAgent agent : rig.cell.agents()) {
            String host = agent.host().value();
            agent.calls.put("/v1/hold", body -> {
                endMs.put(host, nowMs() + body.getLong("forMs"));
                return Optional.of(JsonObject.of("accepted", true));
            });
            agent.statusEdit = status -> {
                status.getJsonObject("terms").put("suspectMs", 120);
                if (withoutMajority.contains(host)) {
                    status.getJsonObject("lease")
                            .put("storageRenewalAgeMs", 4_000)
                            .put("networkRenewalAgeMs", 4_000);
                }
                if (leftMs(host) > 0) {
                    status.getJsonObject("lease")
                            .put(
                                    "hold",
                                    JsonObject.of(
                                            "remainingMs", leftMs(host), "inForce", !withoutMajority.contains(host)));
                    status.getJsonArray("alerts")
                            .add(JsonObject.of("code", "failover-suspended", "text", host + " is suspended"));
                }
                return status;
            };
        }
        Waits.until("healthy", () -> run("status") == 0);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    private long leftMs(String host) {
        return endMs.getOrDefault(host, nowMs()) - nowMs();
    }

    private List<Long> minutesLeft() {
        return Stream.of("h1", "h2", "h3")
                .map(host -> (long) Math.ceil(Math.max(0, leftMs(host) - 5_000) / 60_000.0))
                .toList();
    }

    private int run(String line) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), line.split(" ", -1));
    }

    @Test
    void aHoldIsShownChangedAndReleased() {
        for (String bad :
                List.of("", " --for 15", " --for 0s", " --for 241m", " --for 5m --release", " --for 5m --cell x")) {
            assertThat(run("cell hold" + bad)).as(bad).isEqualTo(Exit.USAGE);
            assertThat(qf.err.lines()).hasSize(1);
        }
        assertThat(endMs).isEmpty();

        assertThat(run("cell hold --for 1h30min --by ann --why firmware"))
                .as(qf.err)
                .isZero();
        assertThat(qf.out).startsWith("ON HOLD until ").contains("h1, h2 and h3");
        Waits.until("shown", () -> run("status") == Exit.DEGRADED && qf.out.contains("the cell is on hold"));
        assertThat(qf.out)
                .containsOnlyOnce("suspended")
                .contains("The hold ends in")
                .doesNotContain("survives");
        run("explain host h1");
        assertThat(qf.out).contains("A hold suspends the failover of h1 until").doesNotContain("It fences itself");

        assertThat(run("cell hold --for 5m -o json")).isZero();
        assertThat(new JsonObject(qf.out).getInstant("until")).isNotNull();
        assertThat(minutesLeft()).containsOnly(5L);

        assertThat(run("cell hold --release")).isZero();
        Waits.until("healthy", () -> run("status") == 0);
        Waits.until("recorded", () -> run("decisions") == 0 && qf.out.contains("release-hold"));
        assertThat(qf.out).contains("operator ann: hold  cell lab1", "firmware; in force for 90m");
    }

    @Test
    void anUnconfirmedHoldIsTakenBackToTheEarlierOne() {
        withoutMajority.add("h2");
        assertThat(run("cell hold --for 15m")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("h2: the hold did not reach a majority", "was taken back");
        assertThat(minutesLeft()).containsOnly(0L);

        withoutMajority.clear();
        assertThat(run("cell hold --for 15m")).isZero();
        rig.cell.agent("h3").calls.put("/v1/hold", body -> Optional.of(new JsonObject()));
        assertThat(run("cell hold --for 1h"))
                .as("h3 still shows the earlier hold")
                .isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("h3: ", "The earlier hold stays.");
        assertThat(minutesLeft()).containsOnly(15L);

        withoutMajority.add("h2");
        assertThat(run("cell hold --for 1m")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("hold-needed: h2: ", "Nothing was changed.");

        endMs.clear();
        rig.cell.agent("h3").calls.clear();
        assertThat(run("cell hold --for 1h")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("agent-too-old: h3: ");
        assertThat(minutesLeft()).containsOnly(0L);
    }

    @Test
    void aSilentHostIsNamedUntilItIsFenced() {
        assertThat(run("cell hold --for 15m")).isZero();
        rig.cell.powerLoss("h1");
        assertThat(run("cell hold --for 1h")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("h1: the agent does not answer", "Nothing was changed.");
        assertThat(minutesLeft()).containsOnly(15L);

        assertThat(run("cell hold --release")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("h1: the agent does not answer", "The other hosts are released.");
        assertThat(minutesLeft()).containsExactly(15L, 0L, 0L);
        run("host confirm-dead h1 --why off --confirm no");
        assertThat(qf.out).contains("may still have its VMs");

        rig.cell.provenByTime("h1", "h2");
        Waits.until("held without h1", () -> run("cell hold --for 1h") == 0);
        assertThat(qf.out).contains("confirmed by h2 and h3.");
    }
}
