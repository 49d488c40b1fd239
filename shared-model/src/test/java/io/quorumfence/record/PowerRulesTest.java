package io.quorumfence.record;

import static io.quorumfence.record.Story.A;
import static io.quorumfence.record.Story.B;
import static io.quorumfence.record.Story.C;
import static io.quorumfence.record.Story.NO_LIMIT;
import static io.quorumfence.record.Story.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A claims B and intends to switch it off; C would go on in A's place. */
class PowerRulesTest {
    private static RecordChange.OpenProven openProven(
            HostId suspect, HostId claimer, int stormLimit, FencingMethod method) {
        return new RecordChange.OpenProven(
                new RecordChange.OpenClaim(
                        suspect, incarnation(1, 1), claimer, incarnation(1, 1), Set.of(), stormLimit),
                new Proof(method, ProofLevel.HOST_GONE, "off"));
    }

    @Test
    void aClaimWithItsProofIsOneVersionOfWhatTwoChangesWouldWrite() {
        Story story = Story.ofJoined(3);
        CellRecord before = story.record();
        RecordChange.OpenProven change = openProven(C, A, 1, FencingMethod.POWER);
        CellRecord together = Story.from(before).then(change).record();
        CellRecord claimed = story.then(change.claim()).record();
        story.then(new RecordChange.Prove(
                claimed.claims().get(0).token(), A, incarnation(1, 1), claimed.epoch(), change.proof()));

        assertThat(together).isEqualTo(story.record().withVersion(before.version() + 1));
        assertThat(change.applyTo(together)).isInstanceOf(ChangeResult.Already.class);
    }

    @Test
    void aClaimWithItsProofPassesNoRuleOfAClaim() {
        CellRecord claimed = Story.ofJoined(3)
                .then(openProven(C, A, 1, FencingMethod.POWER).claim())
                .record();

        assertThat(List.of(
                        openProven(C, B, 9, FencingMethod.POWER),
                        openProven(A, C, 9, FencingMethod.POWER),
                        openProven(B, A, 1, FencingMethod.POWER),
                        openProven(B, A, 9, FencingMethod.TIME)))
                .allSatisfy(change -> assertThat(change.applyTo(claimed)).isInstanceOf(ChangeResult.Rejected.class));
    }

    private final Story cell = Story.ofJoined(4);

    private Story intended() {
        return cell.then(cell.claim(A, B)).then(cell.intend());
    }

    private ClaimStage stage() {
        return cell.lastClaim().stage();
    }

    @Test
    void anIntentIsTheClaimersAlone() {
        cell.then(cell.claim(A, B));

        assertThat(cell.result(new RecordChange.IntendPower(cell.lastClaim().token(), C, incarnation(1, 1))))
                .isEqualTo("claim-closed");
        cell.then(cell.intend());
        assertThat(stage()).isEqualTo(ClaimStage.POWER_INTENT);
        assertThat(cell.result(cell.intend())).isEqualTo("already");
    }

    @Test
    void aClaimedClaimerIntendsNothing() {
        cell.then(cell.claim(A, B));
        RecordChange intend = cell.intend();

        cell.then(cell.claim(C, A));

        assertThat(cell.result(intend)).isEqualTo("claimer-unfit");
    }

    @Test
    void aClosedClaimIsNotIntendedOn() {
        cell.then(cell.claim(A, B));
        RecordChange intend = cell.intend();

        cell.then(new RecordChange.Join(B, incarnation(2, 9)));

        assertThat(cell.result(intend)).isEqualTo("claim-closed");
    }

    @Test
    void aPeerProvesUnderANewClaimWhileTheIntentBarsTheSuspect() {
        Claim intent = intended().lastClaim();
        RecordChange takeOver = cell.takeOver(A, C);
        RecordChange holdersProof = cell.prove(FencingMethod.POWER, ProofLevel.HOST_GONE);

        cell.then(takeOver);

        // Earlier releases act on the first claim in the list.
        Claim next = cell.record().claims().get(0);
        assertThat(next.claimer()).isEqualTo(C);
        assertThat(cell.result(takeOver)).isEqualTo("already");
        assertThat(cell.result(holdersProof)).isEqualTo("claim-closed");
        Proof proof = new Proof(FencingMethod.POWER, ProofLevel.HOST_GONE, "off");
        cell.then(new RecordChange.Prove(next.token(), C, next.claimerIncarnation(), 1, proof));
        assertThat(cell.record().isOver(cell.record().host(B).orElseThrow())).isTrue();
        cell.then(new RecordChange.Join(B, incarnation(2, 9)));
        assertThat(cell.record().claims()).contains(intent);
        assertThat(cell.record().isBarred(B)).isTrue();
    }

    @Test
    void anIntentOnAnEarlierIncarnationIsNotSuperseded() {
        intended().then(new RecordChange.Join(B, incarnation(2, 9)));

        assertThat(cell.result(cell.takeOver(A, C))).isEqualTo("claim-closed");
    }

    @Test
    void nobodyWithdrawsAnOpenIntent() {
        intended();

        assertThat(cell.result(cell.takeOver(A, A))).isEqualTo("claim-closed");
        assertThat(cell.result(cell.withdraw(A))).isEqualTo("claim-closed");
        assertThat(cell.result(cell.withdraw(B))).isEqualTo("claim-closed");
        assertThat(cell.result(cell.abandon(C))).isEqualTo("power-intent");
        assertThat(cell.result(cell.abandon(B))).isEqualTo("power-intent");
    }

    @ParameterizedTest
    @CsvSource({
        "POWER, HOST_GONE, applied",
        "POWER, VMS_GONE, proof-void",
        "TIME, HOST_GONE, applied",
        "SIBLING_SSH, VMS_GONE, applied",
        "SIBLING_SSH, HOST_GONE, proof-void"
    })
    void itsHolderProvesWhatAMethodCan(FencingMethod method, ProofLevel level, String result) {
        intended();

        assertThat(cell.result(cell.prove(method, level))).isEqualTo(result);
    }

    @Test
    void aProofByPowerTakesTheHostOutOfTheCounts() {
        intended().then(cell.prove(FencingMethod.POWER, ProofLevel.HOST_GONE));

        assertThat(cell.record().gone()).containsExactly(B);
    }

    /** Earlier releases always record an intent, and so can read what a proof without one leaves. */
    @Test
    void aProofWithoutAnIntentLeavesTheSameRecordOneVersionEarlier() {
        Story direct = Story.ofJoined(4);
        direct.then(direct.claim(A, B)).then(direct.prove(FencingMethod.POWER, ProofLevel.HOST_GONE));
        intended().then(cell.prove(FencingMethod.POWER, ProofLevel.HOST_GONE));

        assertThat(direct.record().claims()).isEqualTo(cell.record().claims());
        assertThat(direct.record().hosts()).isEqualTo(cell.record().hosts());
        assertThat(direct.record().gone()).containsExactly(B);
        assertThat(direct.record().version()).isEqualTo(cell.record().version() - 1);
    }

    @Test
    void aProofWithoutAnIntentIsRefusedAfterATakeover() {
        RecordChange late = cell.then(cell.claim(A, B)).prove(FencingMethod.POWER, ProofLevel.HOST_GONE);

        cell.then(cell.takeOver(A, C));

        assertThat(cell.result(late)).isEqualTo("claim-closed");
    }

    @Test
    void aProofWithoutAnIntentLeavesAHostAloneThatHasRejoined() {
        RecordChange late = cell.then(cell.claim(A, B)).prove(FencingMethod.POWER, ProofLevel.HOST_GONE);

        cell.then(new RecordChange.Join(B, incarnation(2, 9)));

        assertThat(cell.result(late)).isEqualTo("already");
        assertThat(cell.record().gone()).isEmpty();
    }

    @Test
    void itsHoldersNextIncarnationOnTheSameKernelMayAbandonItAndProveNothing() {
        intended();
        RecordChange proof = cell.prove(FencingMethod.POWER, ProofLevel.HOST_GONE);

        cell.then(new RecordChange.Join(A, incarnation(2, 1)));

        assertThat(stage()).isEqualTo(ClaimStage.POWER_INTENT);
        assertThat(cell.result(new RecordChange.Prove(
                        cell.lastClaim().token(), A, incarnation(2, 1), 1, ((RecordChange.Prove) proof).proof())))
                .isEqualTo("claim-closed");
        cell.then(cell.abandon(A));
        assertThat(stage()).isEqualTo(ClaimStage.ABANDONED);
        assertThat(cell.result(proof)).isEqualTo("claim-closed");
    }

    @Test
    void itsHoldersNextKernelReleasesIt() {
        intended().then(new RecordChange.Join(A, incarnation(2, 9)));

        assertThat(stage()).isEqualTo(ClaimStage.ABANDONED);
        assertThat(cell.record().isBarred(B)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "SIBLING_SSH, VMS_GONE, power-intent",
        "TIME, VMS_GONE, applied",
        "PILL, VMS_GONE, applied",
        "OPERATOR, VMS_GONE, applied",
        "TIME, HOST_GONE, applied"
    })
    void anotherAbandonsItOnlyWhenTheHolderIsGoneOrHasEnded(FencingMethod method, ProofLevel level, String result) {
        intended();
        RecordChange byC = cell.abandon(C);

        cell.fence(C, A, method, level);

        assertThat(cell.result(byC)).isEqualTo(result);
    }

    @Test
    void anEndedHolderThatHasRejoinedOnItsKernelKeepsIt() {
        intended();
        RecordChange byC = cell.abandon(C);

        cell.fence(C, A, FencingMethod.PILL, ProofLevel.VMS_GONE).then(new RecordChange.Join(A, incarnation(2, 1)));

        assertThat(cell.result(byC)).isEqualTo("power-intent");
    }

    /** So agents of every release read the record, and find the suspect free. */
    @Test
    void theEndOfItsHolderLeavesTheRecordThatTheHolderWouldWrite() {
        intended();
        RecordChange byHolder = cell.abandon(A);
        RecordChange byC = cell.abandon(C);
        CellRecord ended =
                cell.fence(C, A, FencingMethod.OPERATOR, ProofLevel.VMS_GONE).record();

        assertThat(cell.then(byC).record())
                .isEqualTo(Story.from(ended).then(byHolder).record());
        assertThat(cell.record().isBarred(B)).isFalse();
    }

    @Test
    void itsSuspectsNextBootLeavesItOpenAndIsBarred() {
        intended().then(new RecordChange.Join(B, incarnation(2, 9)));

        assertThat(stage()).isEqualTo(ClaimStage.POWER_INTENT);
        assertThat(cell.record().isBarred(B)).isTrue();
        assertThat(cell.result(cell.grantBySaying("r1", C, B))).isNotEqualTo("applied");
        cell.then(cell.abandon(A));
        assertThat(cell.record().isBarred(B)).isFalse();
    }

    @Test
    void anAbandonedIncarnationIsClaimedAgainAndCountsOnceForTheStorm() {
        intended().then(cell.abandon(A));

        assertThat(cell.result(cell.claim(C, B, Set.of(), 1))).isEqualTo("applied");
        assertThat(cell.result(cell.claim(A, C, Set.of(), 1))).isEqualTo("storm-guard");
        assertThat(cell.result(cell.claim(A, C, Set.of(), NO_LIMIT))).isEqualTo("applied");
    }

    @Test
    void finalStagesAreNeverLeft() {
        intended().then(cell.abandon(A));

        assertThat(cell.result(cell.intend())).isEqualTo("claim-closed");
        assertThat(cell.result(cell.abandon(A))).isEqualTo("already");
        assertThat(cell.result(cell.withdraw(A))).isEqualTo("claim-closed");
        assertThat(cell.result(cell.prove(FencingMethod.TIME, ProofLevel.HOST_GONE)))
                .isEqualTo("claim-closed");
    }
}
