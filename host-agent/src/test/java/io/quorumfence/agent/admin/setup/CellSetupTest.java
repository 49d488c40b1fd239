package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.host.ProgramRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the set-up commands refuse or hold back. InstallGuideTest runs them on real hosts. */
class CellSetupTest {
    private static final String TEXT = """
            cell: c1
            hosts: [{host: h1, address: 127.0.0.1}, {host: h2, address: 127.0.0.2}]
            storages: [/srv/q/, /dev/q]
            """;
    private static final CellFile CELL = FakeCell.parse("cell.yaml", TEXT);
    private static final String BLANK = """
            port 22
            package agent
            package coordinator
            address 127.0.0.1
            address 127.0.0.2
            hostkey ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampl1
            exists /dev/watchdog
            exists /dev/q
            mounted /srv/q
            """;

    @TempDir
    private Path directory;

    private final List<String> said = new ArrayList<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();

    private void init(boolean dryRun, String first, String second) throws IOException {
        RemoteShell shell = (host, script) -> {
            boolean isFirst = host.equals(CELL.host("h1"));
            if (script.startsWith("echo \"port")) {
                return isFirst ? first : second;
            }
            changes.add(script);
            return script.contains("unusable-storages") && !isFirst ? "s1: no such file" : "";
        };
        new CellInit(CELL, new CellKeys(directory), shell, new Steps(dryRun, said::add, question -> true)).run();
    }

    @Test
    void aDryRunListsTheStepsAndChangesNothing() throws IOException {
        init(true, BLANK, BLANK);
        assertThat(said).anyMatch(line -> line.startsWith("would format /srv/q/quorumfence.cell, /dev/q"));
        assertThat(changes).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "package coordinator, '', h2: install the package quorumfence-coordinator",
        "address 127.0.0.2, '', h2: has no address",
        "mounted /srv/q, '', h2: nothing is mounted",
        "exists /dev/watchdog, '', h2: /dev/watchdog does not exist",
        "port 22, used /dev/q, holds a cell or other data",
        "port 22, mac.key 00, belongs to an existing cell",
        "port 22, file /etc/quorumfence/agent.yaml, belongs to an existing cell"
    })
    void refusesBeforeAnyChange(String fact, String instead, String why) {
        assertThatThrownBy(() -> init(false, BLANK, BLANK.replace(fact, instead)))
                .hasMessageContaining(why);
        assertThat(changes).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void startsNoAgentIfAStorageIsNotShared() {
        assertThatThrownBy(() -> init(false, BLANK, BLANK)).hasMessageContaining("h2 does not see the cell");
        assertThat(changes.stream().anyMatch(script -> script.contains("systemctl")))
                .isFalse();
    }

    @Test
    void finishesAnInterruptedRunWithoutFormattingButTakesNoBlankHost() throws IOException {
        CellKeys keys = new CellKeys(directory);
        keys.forAgent(CELL.host("h1"));
        String ours = BLANK + "mac.key " + CellKeys.digest(keys.shared("mac.key")) + "\ntext:agent.yaml "
                + Base64.getEncoder().encodeToString("{cell: c1, host: h1}".getBytes(StandardCharsets.UTF_8))
                + "\nfile ";

        init(true, ours + GeneratedFiles.AGENT, ours + GeneratedFiles.DRAFT);

        assertThat(String.join("\n", said)).contains("agent.yaml on h2").doesNotContain("format", "agent.yaml on h1");
        assertThatThrownBy(() -> init(true, ours + GeneratedFiles.AGENT, BLANK)).hasMessageContaining("qf cell rejoin");
    }

    @ParameterizedTest
    @CsvSource({
        "'agent: {mode: enforce}', agent.mode",
        "'agent: {profil: fast}', did you mean",
        "'coordinators: [h3]', not among the hosts"
    })
    void aMistakeInTheCellFileIsNamed(String line, String why) {
        assertThatThrownBy(() -> FakeCell.parse("cell.yaml", TEXT + line)).hasMessageContainingAll("cell.yaml: ", why);
    }

    @ParameterizedTest
    @CsvSource({
        "'', true",
        "'agent: {selfFence: {action: reboot}}', true",
        "'agent: {selfFence: {scope: all}}', false",
        "'agent: {selfFence: {action: log-only}}', false",
        "'agent: {agentProperties: /etc/cloudstack/agent/agent.properties}', false"
    })
    void aNewCellMovesVmsOffLostDisksWhereItsActionAllowsIt(String line, boolean moves) {
        GeneratedFiles files = new GeneratedFiles(FakeCell.parse("cell.yaml", TEXT + line));

        assertThat(files.agentConfig().selfFence().lostAfter().isPresent()).isEqualTo(moves);
    }

    @Test
    void theKeeperGetsTheConfiguredWatchdog() {
        CellFile cell = FakeCell.parse("f", TEXT + "agent: {profile: patient, watchdog: {accept: softdog}}");
        assertThat(GeneratedFiles.keeperUnit(new GeneratedFiles(cell).agentConfig()))
                .contains("--timeout-ms 10000 --kind device --watchdog /dev/watchdog --accept-softdog")
                .doesNotContain("--daemon");
    }

    @Test
    void aFileIsWrittenVerbatimAndOnlyOnce() {
        Path file = directory.resolve("it's/a file");
        String text = "'$HOME' `true` \\n %s\n}\n";
        String script = Scripts.create(file.toString(), "600", text) + Scripts.create(file.toString(), "600", "other");
        assertThat(ProgramRun.of(List.of("sh", "-e"), script, Duration.ofMinutes(1))
                        .code())
                .isZero();
        assertThat(file).hasContent(text);
    }
}
