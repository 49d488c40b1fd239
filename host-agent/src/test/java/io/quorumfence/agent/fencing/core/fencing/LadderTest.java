package io.quorumfence.agent.fencing.core.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.CoreFixture;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RegisterOutcome;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What follows a refused proof, and which read of the record SSH fencing may rely on (decision 0081). */
class LadderTest {
    private static final long ASKED_NS = 1_000 * Timing.MILLI;

    /** A work whose proof is refused climbs again, any time later; its claim may have been taken back by then. */
    @Test
    void aReadThatEndsWhileNobodyClimbsIsNotKeptForLater() {
        assertThat(readKeptAt(FenceWork.Stage.CLIMBING)).isEqualTo(ASKED_NS);
        assertThat(readKeptAt(FenceWork.Stage.PROVING)).isEqualTo(Timing.NEVER);
    }

    /** A power proof needs neither mail nor promises (steps 4 and 5). The methods that may follow its refusal do. */
    @ParameterizedTest
    @EnumSource(names = {"MAILING", "PROMISING", "RAISING", "CLIMBING"})
    void aRefusedProofSkipsNoStep(FenceWork.Stage stage) {
        Fencing fencing = CoreFixture.joinedFencing();
        FenceWork work = new FenceWork(1, new HostId("h2"), new Incarnation(4, new UUID(2, 2)), 0);
        work.token = new FenceToken(1);
        work.enter(stage, 0);
        Declaration proving = new Declaration(fencing.s, fencing.known, work, null);
        proving.ladder.accept(
                new Finding.Proven(new Proof(FencingMethod.POWER, ProofLevel.HOST_GONE, "off")), 1, new Out());
        assertThat(work.stage).isEqualTo(FenceWork.Stage.PROVING);

        CellRecord record = fencing.s.record().orElseThrow();
        proving.ladder.proofRefused(new RegisterOutcome.Refused(1, record, StartRefusal.RECORD_FULL.code(), "full"), 2);

        assertThat(proving.work.stage).isEqualTo(stage);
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
