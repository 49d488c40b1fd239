package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.testkit.Extended;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stops that need no agent's help, and the refusals, through a real coordinator before agents of release 0.4. */
@Extended
class StopCommandsTest {
    private final QfRun qf = new QfRun();

    @SuppressWarnings("NullAway.Init")
    private Rig rig;

    @SuppressWarnings("NullAway.Init")
    private FakeRecovery cell;

    @BeforeEach
    void start(@TempDir Path directory) {
        rig = new Rig(directory);
        cell = new FakeRecovery(rig);
    }

    @AfterEach
    void close() {
        cell.close();
        rig.close();
    }

    private int run(String words) {
        return qf.run(Map.of("QF_COORDINATOR", cell.url()), words.split(" ", -1));
    }

    private VmId publish(UnaryOperator<VmEntry> change) {
        VmId vm = cell.publish("web", "h1", List.of(), change);
        Waits.until("the planner has it", () -> run("recovery") >= 0 && qf.out.contains("web"));
        return vm;
    }

    @Test
    void aVmThatIsDownStaysOffAndTheAuditLogSaysWhy() {
        VmId vm = publish(entry -> entry.ended(VmEntry.State.VANISHED));

        assertThat(run("vm shutdown web --why retired")).as(qf.err).isZero();

        assertThat(cell.entry(vm).state()).isEqualTo(VmEntry.State.STOPPED);
        assertThat(run("vm stop web -o json")).as(qf.err).isZero();
        assertThat(qf.out).contains("\"changed\" : false");
        Waits.until(
                "audited",
                () -> rig.send(cell.url(), "GET", "/v1/audit?role=operate", "", "")
                        .body()
                        .matches(".*/v1/vms/web/shutdown[^}]*retired.*"));
    }

    @Test
    void aRepeatedDrainOrResumeChangesNothing() {
        Waits.until("planning", () -> run("recovery") == 0 && run("status") == 0);
        for (String command : List.of("host drain h2 -o json", "host resume h2 -o json")) {
            assertThat(run(command)).as(qf.err).isZero();
            assertThat(qf.out).contains("\"changed\" : true");
            assertThat(run(command)).as(qf.err).isZero();
            assertThat(qf.out).contains("\"changed\" : false");
        }
    }

    @Test
    void aStartIsInTheAuditLogToo() {
        publish(entry -> entry.ended(VmEntry.State.VANISHED));

        assertThat(run("vm start web --why needed --wait 0s")).as(qf.err).isEqualTo(Exit.PENDING);

        Waits.until(
                "audited",
                () -> rig.send(cell.url(), "GET", "/v1/audit?role=operate", "", "")
                        .body()
                        .matches(".*/v1/vms/web/start[^}]*needed.*"));
    }

    @Test
    void aBadDeadlineStopsNothing() {
        VmId vm = publish(entry -> entry.ended(VmEntry.State.VANISHED));

        for (String bad : List.of("0s", "soon", "25h", "1m --force")) {
            assertThat(run("vm shutdown web --deadline " + bad)).as(bad).isEqualTo(Exit.USAGE);
            assertThat(qf.err).contains("deadline");
        }
        assertThat(cell.entry(vm).state()).isEqualTo(VmEntry.State.VANISHED);
    }

    @Test
    void thereIsNoShutdownToCancel() {
        publish(entry -> entry);

        assertThat(run("cell shutdown --cancel")).isZero();
        assertThat(qf.out).contains("No shutdown is under way");
    }
}
