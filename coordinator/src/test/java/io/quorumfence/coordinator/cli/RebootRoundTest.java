package io.quorumfence.coordinator.cli;

import static io.quorumfence.coordinator.reboot.core.RebootStage.BOOTED;
import static io.quorumfence.coordinator.reboot.core.RebootStage.DONE;
import static io.quorumfence.coordinator.reboot.core.RebootStage.DUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.RiskSummary;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmCounts;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootView;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where a repeated {@code qf cell reboot} continues. The simulator's reboot scripts cover the steps of one host. */
class RebootRoundTest {

    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final RebootRound ROUND = new RebootRound("r", 2, HOSTS, "a\nb", List.of("db"), List.of());

    private static RebootView cell(String... drained) {
        List<HostCondition> hosts = HOSTS.stream()
                .map(host -> new HostCondition(
                        host,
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
                        List.of()))
                .toList();
        CellStatus status = new CellStatus(
                "c",
                Health.HEALTHY,
                "",
                "",
                List.of(),
                List.of(),
                "",
                List.of(),
                VmCounts.of(List.of()),
                List.of(),
                hosts,
                List.of(),
                new Failover(1, 1, null, 0, "", null, null, null),
                new RiskSummary(0, 0, 0, List.of(), ""),
                null,
                "restart",
                List.of());
        List<Recovery.DrainedHost> drains = Stream.of(drained)
                .map(host -> new Recovery.DrainedHost(host, "root", RebootRound.WHY, null, null))
                .toList();
        return new RebootView(
                status,
                List.of(),
                new Recovery.CellRecovery("c", "restart", true, drains, List.of(), List.of(), List.of(), List.of()));
    }

    @Test
    void theOwnHostGoesLastUnlessItsTurnHasBegun() {
        assertThat(ROUND.remaining(Map.of("h1", DUE), cell(), "h1")).containsExactly("h2", "h3", "h1");
        assertThat(ROUND.remaining(Map.of("h1", DONE), cell("h3"), "h3")).containsExactly("h3", "h2");
        assertThat(ROUND.remaining(Map.of("h3", BOOTED), cell(), "h1")).containsExactly("h3", "h2", "h1");
    }

    @Test
    void aHostThatSaysNothingKeepsTheRoundOpenOnlyWhileItIsDrainedForIt() {
        assertThat(ROUND.remaining(Map.of("h1", DONE, "h2", DONE), cell("h3"), ""))
                .containsExactly("h3");
        assertThat(ROUND.remaining(Map.of("h1", DONE, "h2", DONE), cell(), "")).isEmpty();
    }

    @Test
    void thePlanEstimatesTheMigrationsOutAndBack() {
        VmCondition db = new VmCondition("1", "db", VmState.RUNNING, "h1", null, "", "", "", List.of());
        RebootView view = new RebootView(cell().status(), List.of(db), cell().recovery());
        Recovery.LossPlan drain = new Recovery.LossPlan(
                "h1",
                true,
                List.of(new PlannedVm("1", "db", "h1", "migrating", "", "", "h2", null, null)),
                new Recovery.Estimate(4_782_000, 512L << 30, 115_000_000, "link"),
                null);
        assertThat(RebootPlan.of(ROUND, List.of("h1"), view, host -> drain).lines())
                .containsExactly(
                        "  h1: db to h2, in about 79 min (512.0 GiB at 109.7 MiB/s, the link's speed)",
                        "The migrations, out and back, take about 2 h 39 min in all. Busy guests take longer.");
    }

    @Test
    void readsAStoredRound() {
        JsonObject stored = new JsonObject("""
                {"begun":"r","revision":2,"hosts":["h1","h2","h3"],"command":"a\\nb","stopped":["db"],"ignored":[]}""");
        assertThat(ApiReader.read(stored, RebootRound.class)).isEqualTo(ROUND);
        assertThat(ApiJson.object(ROUND).encode()).isEqualTo(stored.encode());
    }

    @Test
    void takesLoginsFromTheCellFile() {
        assertThat(HostLogins.logins("hosts: [{host: H1, login: ops@one}, {host: h2}]"))
                .isEqualTo(Map.of("h1", "ops@one"));
    }

    @Test
    void aContinuedRoundDoesNotJudgeLaterHostsWhileOneIsOut() {
        VmCondition db = new VmCondition("1", "db", VmState.RUNNING, "h2", null, "", "", "", List.of());
        RebootRound round = new RebootRound("r", 2, HOSTS, "", List.of(), List.of());
        Recovery.LossPlan noRoom = new Recovery.LossPlan(
                "h2",
                false,
                List.of(new PlannedVm("1", "db", "h2", "blocked", "no-host", "no room", null, null, null)),
                null,
                null);
        Function<RebootView, List<String>> plan = cell -> RebootPlan.of(
                        round,
                        List.of("h1", "h2"),
                        new RebootView(cell.status(), List.of(db), cell.recovery()),
                        host -> noRoom)
                .lines();

        assertThat(plan.apply(cell("h1"))).endsWith("  h2: not planned yet", "    db is planned once h1 is back");
        assertThat(plan.apply(cell())).endsWith("    db CANNOT MOVE: no room");
    }
}
