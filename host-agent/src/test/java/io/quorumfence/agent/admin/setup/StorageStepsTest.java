package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageStepsTest {
    private static final String ABC = "[/dev/a, /dev/b, /dev/c]";
    private static final String ABD = "[/dev/a, /dev/b, /dev/d]";
    private static final String ABD_IN_FORCE = "[/dev/a, /dev/b, {id: s4, path: /dev/d}]";
    private static final String CLOSING = "format the new storages, close the old ones and copy the cell";

    private final List<AgentView.Member> members = new ArrayList<>(List.of(
            new AgentView.Member("h1", AgentView.Standing.MEMBER, AgentView.MachineState.LIVING, 1),
            new AgentView.Member("h2", AgentView.Standing.MEMBER, AgentView.MachineState.LIVING, 1)));

    private static CellFile file(String storages) {
        return FakeCell.parse("cell.yaml", """
                cell: c1
                hosts: [{host: h1, address: 127.0.0.1}, {host: h2, address: 127.0.0.2}]
                storages: %s
                """.formatted(storages));
    }

    private SurveyedHost host(int number, String storages, boolean current, String... alerts) {
        CellFile file = file(storages);
        CellFile.Host host = file.hosts().get(number - 1);
        String yaml = GeneratedFiles.dump(
                "agent",
                new GeneratedFiles(file).agentSettings(host, List.of(), false).tree());
        AgentView view = new AgentView(true, true, false, false, List.of(alerts), 1, members);
        return new SurveyedHost(
                new HostSurvey(
                        host,
                        List.of(
                                "file " + GeneratedFiles.AGENT,
                                "active agent",
                                "text:agent.yaml "
                                        + Base64.getEncoder().encodeToString(yaml.getBytes(StandardCharsets.UTF_8)),
                                "report " + Json.encode(new AgentReport(current, true, true, false, view, List.of())))),
                "");
    }

    private static StorageSteps steps(String storages, SurveyedHost... hosts) {
        KeyState keys = new KeyState(Path.of("keys"), "", "", "", "");
        return new StorageSteps(
                StorageSteps.identified(new SurveyedCell(file(storages), List.of(hosts), List.of(), keys)));
    }

    private static Plan plan(StorageSteps steps) {
        Plan plan = new Plan();
        steps.plan(plan);
        return plan;
    }

    private static List<String> whats(Plan plan) {
        assertThat(plan.refusals()).isEmpty();
        return plan.steps().stream().map(Plan.Step::what).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[/dev/a] | [/dev/a, /dev/b, /dev/c] | s1 s2 s3",
                "[/dev/a] | [/dev/b] | s2",
                "[/dev/a, /dev/b, /dev/c] | [/dev/d, /dev/c, /dev/b] | s4 s3 s2",
                "[/dev/a, /dev/b, {id: s4, path: /dev/d}] | [/dev/a, /dev/b, /dev/c] | s1 s2 s5",
                "[/dev/a] | [/dev/b, {id: s9, path: /dev/c}, /dev/a] | s2 s9 s1",
                "[/dev/a] | [{id: nas, path: /dev/b}] | nas",
                "[{kind: rados, pool: p}] | [{kind: rados, pool: p, timeout: 9s}] | s1",
                "[{kind: etcd, endpoints: [http://a:1]}] | [{kind: etcd, endpoints: [http://a:1, http://b:1]}] | s1",
                "[{kind: etcd, endpoints: ['http://a:1']}] | [{kind: etcd, endpoints: ['http://b:1']}] | s2"
            })
    void aStorageKeepsItsIdAndANewOneGetsTheNext(String present, String wanted, String ids) {
        List<Settings> entries =
                StorageEntries.identified(StorageEntries.of(file(wanted)), StorageEntries.of(file(present)));

        assertThat(entries.stream().map(StorageEntries::id)).containsExactly(ids.split(" "));
    }

    @Test
    void announcesThePauseAndRestartsEveryHost() {
        Plan plan = plan(steps(ABD, host(1, ABC, true), host(2, ABC, true)));

        assertThat(plan.differences())
                .containsExactly("h1 and h2: storage s3 (/dev/c) leaves", "h1 and h2: storage s4 (/dev/d) is new");
        assertThat(plan.notes()).singleElement().asString().contains("Failover and VM starts pause");
        assertThat(whats(plan)).hasSize(3).startsWith(CLOSING);
    }

    @Test
    void theSameFileMatchesAfterwards() {
        StorageSteps steps = steps(ABD, host(1, ABD_IN_FORCE, true), host(2, ABD_IN_FORCE, true));

        assertThat(whats(plan(steps))).isEmpty();
        assertThat(steps.isUnfinished()).isFalse();
    }

    @Test
    void aHostThatWasOffIsOnlyRestarted() {
        StorageSteps steps = steps(ABD, host(1, ABC, true, "storages-changed"), host(2, ABD_IN_FORCE, true));

        assertThat(steps.isUnfinished()).isTrue();
        assertThat(whats(plan(steps))).containsExactly("restart the agent on h1 with the new storages");
    }

    /** Nobody can prove it off before the change has ended. */
    @Test
    void aSilentHostStopsTheBeginningButNotTheEnd() {
        members.set(1, new AgentView.Member("h2", AgentView.Standing.MEMBER, AgentView.MachineState.SILENT, 1));
        SurveyedHost silent = new SurveyedHost(new HostSurvey(file(ABC).hosts().get(1), List.of()), "no route");

        assertThat(plan(steps(ABD, host(1, ABC, true), silent)).refusals())
                .anyMatch(why -> why.contains("must wait for h2"));
        assertThat(whats(plan(steps(ABD, host(1, ABC, true, "storages-changed"), silent))))
                .containsExactly(CLOSING, "restart the agent on h1 with the new storages");
    }

    @Test
    void refusesWhatWouldLeaveTheCellPaused() {
        assertRefused("needs a current agent on h2", ABD, host(1, ABC, true), host(2, ABC, false));
        assertRefused("no stand-in", ABD, host(1, ABC, true), host(2, ABC, true, "no-stand-in"));
        assertRefused("must add at least one", "[/dev/a]", host(1, ABC, true), host(2, ABC, true));
        assertRefused(
                "needs a new id",
                "[/dev/a, /dev/b, {id: s4, path: /dev/e}]",
                host(1, ABD_IN_FORCE, true),
                host(2, ABD_IN_FORCE, true));
        assertRefused(
                "or create a new cell",
                "[/dev/b]",
                host(1, "[/dev/a]", true, "storage-majority-lost"),
                host(2, "[/dev/a]", true, "storage-majority-lost"));
    }

    private static void assertRefused(String why, String storages, SurveyedHost... hosts) {
        assertThat(plan(steps(storages, hosts)).refusals())
                .singleElement()
                .asString()
                .contains(why);
    }
}
