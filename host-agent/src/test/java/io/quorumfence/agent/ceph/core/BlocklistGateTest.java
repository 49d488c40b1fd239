package io.quorumfence.agent.ceph.core;

import static io.quorumfence.agent.ceph.core.BlocklistRig.H1;
import static io.quorumfence.agent.ceph.core.BlocklistRig.H2;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which requests and replies wait for the blocklist. */
class BlocklistGateTest {
    private static final ReplyId ID = new ReplyId(7);
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final Observation GRANT = new RequestObservation.GrantAsked(
            ID, "request", VM, H2, H1, new PermitBasis.ProvenClaim(new FenceToken(1)), 1_000);

    private final BlocklistRig rig = new BlocklistRig();
    private final List<Observation> core = rig.core;
    private final List<ReplyCommand> callers = rig.callers;

    static Stream<Observation> requests() {
        return Stream.of(
                GRANT,
                new RequestObservation.RedeemAsked(ID, 2, VM),
                new RequestObservation.StartAsked(ID, VM, false, 0, 0),
                new RequestObservation.ArrivalAsked(ID, VM, 2, 0, 0));
    }

    static Stream<ReplyCommand> consents() {
        return Stream.of(
                new ReplyCommand.ReplyAdmitted(ID, VM, 2, 3),
                permit(PermitStage.GRANTED),
                permit(PermitStage.REDEEMED));
    }

    private static ReplyCommand permit(PermitStage stage) {
        return new ReplyCommand.ReplyPermit(
                ID,
                new Permit(
                        2,
                        "request",
                        VM,
                        H2,
                        H1,
                        BlocklistRig.incarnation(1),
                        stage,
                        FencingMethod.TIME,
                        Optional.empty(),
                        0));
    }

    @BeforeEach
    void comeToRest() {
        rig.run(1);
    }

    private void passTime() {
        rig.run(4);
    }

    private void assertRefused() {
        assertThat(core).isEmpty();
        assertThat(callers).singleElement().isInstanceOfSatisfying(ReplyCommand.ReplyRefused.class, refused -> {
            assertThat(refused.reply()).isEqualTo(ID);
            assertThat(refused.code()).isEqualTo("blocklist-unconfirmed");
            assertThat(refused.retryable()).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource("requests")
    void holdsARequestUntilTheHostIsListed(Observation request) {
        rig.fenceH2();
        rig.take(new BlocklistInput.Asked(request));
        assertThat(core).isEmpty();
        passTime();
        assertThat(core).containsExactly(request);
        assertThat(callers).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void refusesARequestThatWaitedInVain(Observation request) {
        rig.addFails = true;
        rig.fenceH2();
        rig.take(new BlocklistInput.Asked(request));
        passTime();
        assertRefused();
    }

    @ParameterizedTest
    @MethodSource("consents")
    void withholdsAConsentThatRestsOnANewerProof(ReplyCommand consent) {
        rig.addFails = true;
        rig.fenceH2();
        rig.take(new BlocklistInput.Replied(consent));
        passTime();
        assertRefused();
    }

    @Test
    void refusesAGrantOnAProofThatItHasNotRead() {
        rig.take(new BlocklistInput.Asked(GRANT));
        passTime();
        assertRefused();
    }

    @Test
    void delaysNothingElse() {
        rig.fenceH2();
        rig.take(new BlocklistInput.Asked(new RequestObservation.EndAsked(ID, 2, false)));
        rig.take(new BlocklistInput.Replied(permit(PermitStage.ENDED)));
        assertThat(core).hasSize(1);
        assertThat(callers).containsExactly(permit(PermitStage.ENDED));
    }
}
