package io.quorumfence.agent.admin.setup;

import static io.quorumfence.agent.admin.setup.FakeCell.hosts;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.setup.AgentView.Standing;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf cell apply} is interrupted between its scripts and repeated. {@link FakeCell} checks each state. */
@Nightly
class InterruptedApplyTest {
    @TempDir
    private Path directory;

    @Test
    void aHostIsAdded() throws IOException {
        addHost(5);
    }

    @Test
    @Nightly
    void aHostIsAddedWhicheverScriptIsTheLast() throws IOException {
        addHost(1);
    }

    private void addHost(int stride) throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1));
        applyInterrupted(cell, hosts(1, 2), stride);

        assertThat(cell.record).containsEntry("h2", Standing.MEMBER);
        assertThat(List.of("agent", "coordinator")).allMatch(service -> cell.runs("h2", service));
        assertThat(cell.file("h2", "tokens")).hasSameTextualContentAs(cell.file("h1", "tokens"));
        assertThat(cell.file("h2", "agent.yaml.draft")).doesNotExist();
        assertThat(cell.file("h1", "coordinator.yaml")).content().contains("127.0.0.2");
        assertThat(cell.file("h1", "coordinators")).content().contains("127.0.0.2");
    }

    @Test
    void aHostIsRemoved() throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1, 2));
        applyInterrupted(cell, hosts(2), 1);

        assertThat(cell.record).containsEntry("h1", Standing.REMOVED);
        assertThat(List.of("agent", "coordinator")).noneMatch(service -> cell.runs("h1", service));
        assertThat(List.of("mac.key", "ssh.key", "tls/host.key", "tls/coordinator.key", "tokens"))
                .noneMatch(name -> Files.exists(cell.file("h1", name)));
        assertThat(cell.file("h2", "coordinator.yaml")).content().doesNotContain("127.0.0.1");
        assertThat(cell.file("h2", "coordinators")).content().doesNotContain("127.0.0.1");
    }

    /** It may join and arm at any moment. Without agent and stand-in it would then lose its VMs. */
    @Test
    void aNewHostWhoseAgentWaitsToJoinIsNotSetUpAgain() throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1));
        cell.apply(hosts(1, 2), FakeCell.PLAIN, false);
        cell.record.put("h2", Standing.EXPECTED);

        assertThat(steps(cell, hosts(1, 2))).containsExactly("would wait until h2 has joined");
    }

    @Test
    @Nightly
    void theMacKeyIsRotated() throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1, 2, 3));
        String before = Files.readString(cell.keys.shared("mac.key"));
        cell.keys.makeNextMacKey();
        assertThat(applyInterrupted(cell, hosts(1, 2, 3), 1)).isGreaterThan(30);

        assertThat(cell.file("h3", "mac.key")).hasSameTextualContentAs(cell.keys.shared("mac.key"));
        assertThat(Files.readString(cell.keys.directory().resolve("h3/mac.key")).equals(before))
                .isFalse();
    }

    @Test
    void theAuthorityIsReplaced() throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1, 2));
        cell.keys.replaceAuthority(Map.of(CellKeys.RETIRED, cell.read("h1", "tls/ca.pem")));
        applyInterrupted(cell, hosts(1, 2), 1);

        assertThat(cell.file("h2", "tls/ca.pem")).hasSameTextualContentAs(cell.keys.shared("ca.pem"));
    }

    @Test
    void theSshKeyIsRotated() throws IOException {
        FakeCell cell = new FakeCell(directory, hosts(1, 2));
        String before = FakeCell.publicHalf(cell.read("h1", "ssh.key"));
        Files.createFile(cell.file("h1", "ssh.key.rotating"));
        applyInterrupted(cell, hosts(1, 2), 1);

        assertThat(cell.read("h2", SshKeySteps.AUTHORIZED)).hasLineCount(1).doesNotContain(before);
    }

    private static List<String> steps(FakeCell cell, String file) throws IOException {
        cell.apply(file, FakeCell.PLAIN, true);
        return cell.said.stream().filter(line -> line.startsWith("would ")).toList();
    }

    /**
     * Lets each run go so many scripts further than the last, and begins again when the plan is another. Returns the
     * number of interruptions.
     */
    private static int applyInterrupted(FakeCell cell, String file, int stride) throws IOException {
        List<List<String>> seen = new ArrayList<>();
        for (int runs = 0; runs < 1000; runs++) {
            List<String> steps = steps(cell, file);
            seen.add(steps);
            cell.budget = stride * Collections.frequency(seen, steps);
            try {
                assertThat(cell.apply(file, FakeCell.PLAIN, false)).isTrue();
                assertThat(runs * stride).isGreaterThan(10);
                assertThat(steps(cell, file)).isEmpty();
                return runs;
            } catch (FakeCell.Interrupted e) {
                cell.budget = Integer.MAX_VALUE;
            }
        }
        throw new AssertionError("no end: " + cell.said);
    }
}
