package io.quorumfence.agent.core.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.CoreFixture;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which read of the record a shell may go behind (decision 0081). */
class LadderTest {
    private static final long ASKED_NS = 1_000 * Timing.MILLI;

    /** A work whose proof is refused climbs again, any time later; its claim may have been taken back by then. */
    @Test
    void aReadThatEndsWhileNobodyClimbsIsNotKeptForLater() {
        assertThat(readKeptAt(FenceWork.Stage.CLIMBING)).isEqualTo(ASKED_NS);
        assertThat(readKeptAt(FenceWork.Stage.PROVING)).isEqualTo(Timing.NEVER);
    }

    private static long readKeptAt(FenceWork.Stage stage) {
        Fencing fencing = CoreFixture.fencing();
        FenceWork work = new FenceWork(1, new HostId("h2"), new Incarnation(4, new UUID(2, 2)), 0);
        work.enter(stage, 0);
        SshMethod ssh = new Declaration(fencing.s, fencing.known, work, null).ladder.ssh;
        ssh.recordRead(new FenceRequest.OwnShellRead(work.id, ASKED_NS));
        long keptNs = ssh.takeRead();
        assertThat(ssh.takeRead()).as("a read serves one step").isEqualTo(Timing.NEVER);
        return keptNs;
    }
}
