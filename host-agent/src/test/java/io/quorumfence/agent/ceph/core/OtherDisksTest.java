package io.quorumfence.agent.ceph.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.BlocklistProof;
import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which starts wait after a proof by the blocklist, and for how long. */
class OtherDisksTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final Optional<CephRoutes> CEPH_ONLY = Optional.of(CephRoutes.NONE);

    private final BlocklistRig rig = new BlocklistRig();
    private final Claim proof =
            BlocklistRig.proven(1, BlocklistRig.H2, BlocklistRig.H1).proven(BlocklistProof.of(13 * SECOND_NS));

    @BeforeEach
    void prove() {
        rig.known = BlocklistRig.record(1, proof);
        rig.run(1);
    }

    private boolean passes(boolean incoming, long askedNs) {
        Observation start = new RequestObservation.StartAsked(new ReplyId(askedNs), VM, incoming, 0, askedNs);
        rig.take(new BlocklistInput.Asked(start));
        return rig.core.contains(start);
    }

    @Test
    void aStartWithoutADescriptionWaitsForTheWatchdogDeadline() {
        rig.run(12);
        assertThat(passes(false, 13 * SECOND_NS)).isFalse();
        rig.run(2);
        assertThat(rig.core).hasSize(1);
    }

    @Test
    void aDescriptionCountsOnlyForItsOwnStart() {
        rig.take(new BlocklistInput.Described(VM, CEPH_ONLY));
        assertThat(passes(false, SECOND_NS)).isTrue();
        rig.run(1);
        assertThat(passes(false, 2 * SECOND_NS)).isFalse();
    }

    @Test
    void aMigrationDoesNotWait() {
        assertThat(passes(true, SECOND_NS)).isTrue();
    }

    @Test
    void theHostsReturnEndsTheWait() {
        rig.known = BlocklistRig.record(2, proof);
        assertThat(passes(false, SECOND_NS)).isTrue();
    }

    @Test
    void aProofThatComesWhileTheCoreDecidesHoldsItsYes() {
        rig.known = BlocklistRig.record(1);
        rig.run(1);
        assertThat(passes(false, 2 * SECOND_NS)).isTrue();
        rig.known = BlocklistRig.record(1, proof);
        rig.take(new BlocklistInput.Replied(new ReplyCommand.ReplyAdmitted(new ReplyId(2 * SECOND_NS), VM, 1, 1)));
        rig.run(4);
        assertThat(rig.callers).singleElement().asString().contains("this VM writes other storage too");
    }
}
