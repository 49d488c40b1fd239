package io.quorumfence.record;

import static io.quorumfence.record.Story.A;
import static io.quorumfence.record.Story.B;
import static io.quorumfence.record.Story.C;
import static io.quorumfence.record.Story.VM;
import static io.quorumfence.record.Story.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.VmId;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PermitRulesTest {
    private final Story cell = Story.ofJoined(3);

    private Story bProven() {
        return cell.fence(A, B, FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE);
    }

    @Test
    void grantsOnTheLastHostsWord() {
        cell.then(cell.grantBySaying("r1", A, B));

        Permit permit = cell.lastPermit();
        assertThat(permit.destinationIncarnation()).isEqualTo(incarnation(1, 1));
        assertThat(permit.stage()).isEqualTo(PermitStage.GRANTED);
        assertThat(permit.claim()).isEmpty();
    }

    @Test
    void grantsOnAProvenClaimAndNamesItsMethod() {
        bProven().then(cell.grantByClaim("r1", B, C));

        assertThat(cell.lastPermit().rung()).isEqualTo(FencingMethod.SIBLING_SSH);
        assertThat(cell.lastPermit().claim()).contains(cell.lastClaim().token());
    }

    @Test
    void grantsAndRedeemsInOneVersion() {
        RecordChange wish = new RecordChange.GrantRedeemed(bProven().grantByClaim("r1", B, C), incarnation(1, 1));
        long before = cell.record().version();

        cell.then(wish);

        assertThat(cell.lastPermit().isHeldBy(C, incarnation(1, 1))).isTrue();
        assertThat(cell.record().version()).isEqualTo(before + 1);
        assertThat(wish.applyTo(cell.record())).isInstanceOf(ChangeResult.Already.class);
    }

    @Test
    void grantsNothingThatItCannotRedeem() {
        RecordChange wish = new RecordChange.GrantRedeemed(bProven().grantByClaim("r1", B, C), incarnation(9, 1));

        assertThat(cell.result(wish)).isEqualTo("permit-other-host");
    }

    @Test
    void redeemsNoPermitThatAnotherAgentHasGranted() {
        RecordChange.GrantPermit grant = bProven().grantByClaim("r1", B, C);
        cell.then(grant);

        assertThat(new RecordChange.GrantRedeemed(grant, incarnation(1, 1)).applyTo(cell.record()))
                .isInstanceOf(ChangeResult.Already.class);
    }

    @Test
    void refusesARequestIdOfTheHostsOwnClaims() {
        assertThat(cell.result(cell.grantBySaying("hook-start-1", A, B))).isEqualTo("request-id-reserved");
        assertThat(cell.result(cell.grantBySaying("hook-run-1", A, B))).isEqualTo("request-id-reserved");
    }

    @Test
    void anOpenClaimProvesNothing() {
        cell.then(cell.claim(A, B));

        assertThat(cell.result(cell.grantByClaim("r1", B, C))).isEqualTo("proof-void");
    }

    @Test
    void aWithdrawnClaimProvesNothing() {
        cell.then(cell.claim(A, B)).then(cell.withdraw(B));

        assertThat(cell.result(cell.grantByClaim("r1", B, C))).isEqualTo("proof-void");
    }

    @Test
    void aClaimOnAnotherHostProvesNothing() {
        bProven();

        assertThat(cell.result(cell.grantByClaim("r1", A, C))).isEqualTo("proof-void");
    }

    @Test
    void anUnknownClaimProvesNothing() {
        RecordChange wish =
                new RecordChange.GrantPermit("r1", VM, B, C, new PermitBasis.ProvenClaim(new FenceToken(99)), 1_000);

        assertThat(cell.result(wish)).isEqualTo("proof-void");
    }

    @Test
    void aProofEndsWhenItsHostJoinsAgain() {
        bProven().then(cell.grantByClaim("r1", B, C)).then(new RecordChange.Join(B, incarnation(2, 2)));

        assertThat(cell.result(cell.redeem())).isEqualTo("proof-void");
        assertThat(cell.result(cell.grantByClaim("r2", B, A))).isEqualTo("proof-void");
    }

    @Test
    void aHostsWordEndsWhenItJoinsAgain() {
        RecordChange onTheWordOfIncarnation1 = cell.grantBySaying("r1", A, B);

        cell.then(new RecordChange.Join(A, incarnation(2, 2)));

        assertThat(cell.result(onTheWordOfIncarnation1)).isEqualTo("proof-void");
    }

    @Test
    void aHostsWordIsOnlyAboutItself() {
        RecordChange wish = new RecordChange.GrantPermit(
                "r1", VM, B, C, new PermitBasis.HostSays(A, incarnation(1, 1), FencingMethod.HOST_SAYS), 1_000);

        assertThat(cell.result(wish)).isEqualTo("proof-void");
    }

    @Test
    void grantsToNoHostThatIsClaimedProvenGoneOrNeverJoined() {
        cell.then(cell.claim(A, B));
        assertThat(cell.result(cell.grantBySaying("r1", A, B))).isEqualTo("destination-unfit");

        cell.then(cell.prove(FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE));
        assertThat(cell.result(cell.grantBySaying("r1", A, B))).isEqualTo("destination-unfit");

        cell.fence(A, C, FencingMethod.TIME, ProofLevel.HOST_GONE);
        assertThat(cell.result(cell.grantBySaying("r1", A, C))).isEqualTo("destination-unfit");

        Story young = Story.ofNobody(2).then(new RecordChange.Join(A, incarnation(1, 1)));
        assertThat(young.result(young.grantBySaying("r1", A, B))).isEqualTo("destination-unfit");
    }

    @Test
    void givesOneOpenPermitPerVm() {
        cell.then(cell.grantBySaying("r1", A, B));

        assertThat(cell.result(cell.grantBySaying("r2", A, C))).isEqualTo("permit-exists");
        assertThat(cell.result(cell.grantBySaying("r3", A, B))).isEqualTo("permit-exists");
    }

    @Test
    void answersTheSameRequestWithTheSamePermit() {
        cell.then(cell.grantBySaying("r1", A, B));

        assertThat(cell.result(cell.grantBySaying("r1", A, B))).isEqualTo("already");
        assertThat(cell.result(cell.grantBySaying("r1", A, C))).isEqualTo("already");
        cell.then(cell.redeem());
        assertThat(cell.result(cell.grantBySaying("r1", A, B))).isEqualTo("already");
    }

    @Test
    void anEndedRequestStaysEnded() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.end(false));

        assertThat(cell.result(cell.grantBySaying("r1", A, B))).isEqualTo("permit-ended");
        assertThat(cell.result(cell.grantBySaying("r2", A, B))).isEqualTo("applied");
    }

    @Test
    void aProvenClaimReplacesWhatItsHostHadRedeemed() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.redeem());
        bProven().then(cell.grantByClaim("r2", B, C));

        assertThat(cell.record().openPermits(VM)).containsExactly(cell.lastPermit());
        assertThat(cell.lastPermit().destination()).isEqualTo(C);
    }

    /** The caller's books still name B: C died while it was starting the VM. */
    @Test
    void whatAProvenHostHadRedeemedHoldsNobodyUpWhateverHostIsNamedAsTheLast() {
        bProven();
        FenceToken onB = cell.lastClaim().token();
        RecordChange.GrantPermit again =
                new RecordChange.GrantPermit("r2", VM, B, A, new PermitBasis.ProvenClaim(onB), 1_000);
        cell.then(cell.grantByClaim("r1", B, C)).then(cell.redeem());
        assertThat(cell.result(again)).isEqualTo("permit-exists");
        cell.then(cell.claim(A, C));
        assertThat(cell.result(again)).as("suspected is not dead").isEqualTo("permit-exists");

        cell.then(cell.prove(FencingMethod.TIME, ProofLevel.VMS_GONE)).then(again);

        assertThat(cell.record().openPermits(VM)).containsExactly(cell.lastPermit());
        assertThat(cell.result(cell.redeem())).isEqualTo("applied");
    }

    /** It may start the VM under the old permit still: its own word ends that. */
    @Test
    void aLaterIncarnationInTheSameBootHoldsWhatTheProvenOneHadRedeemed() {
        bProven();
        FenceToken onB = cell.lastClaim().token();
        cell.then(cell.grantByClaim("r1", B, C)).then(cell.redeem());
        cell.fence(A, C, FencingMethod.TIME, ProofLevel.VMS_GONE).then(new RecordChange.Join(C, incarnation(2, 1)));

        assertThat(cell.result(new RecordChange.GrantPermit("r2", VM, B, A, new PermitBasis.ProvenClaim(onB), 1_000)))
                .isEqualTo("permit-exists");
    }

    @Test
    void aWordReplacesWhatItsHostWasGrantedButNotWhatItRedeemedSince() {
        cell.then(cell.grantBySaying("r1", A, B));
        RecordChange.GrantPermit onBsWord = cell.grantBySaying("r2", B, C);
        assertThat(cell.result(onBsWord)).isEqualTo("applied");

        cell.then(cell.redeem());
        assertThat(cell.result(onBsWord)).isEqualTo("permit-exists");
    }

    @Test
    void theWordOfALaterIncarnationCoversWhatAnEarlierOneRedeemed() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.redeem()).then(new RecordChange.Join(B, incarnation(2, 1)));

        cell.then(cell.grantBySaying("r2", B, C));

        assertThat(cell.record().openPermits(VM)).containsExactly(cell.lastPermit());
    }

    @Test
    void isRedeemedOnce() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.redeem());
        assertThat(cell.result(cell.redeem())).isEqualTo("already");

        cell.then(cell.end(true));
        assertThat(cell.result(cell.redeem())).isEqualTo("permit-ended");
    }

    @Test
    void isRedeemedByItsDestinationsIncarnationAlone() {
        cell.then(cell.grantBySaying("r1", A, B));
        long id = cell.lastPermit().id();

        VmId vm = cell.lastPermit().vm();
        assertThat(cell.result(new RecordChange.RedeemPermit(id, new VmId(new UUID(9, 9)), B, incarnation(1, 1))))
                .isEqualTo("permit-other-vm");
        assertThat(cell.result(new RecordChange.RedeemPermit(id, vm, C, incarnation(1, 1))))
                .isEqualTo("permit-other-host");
        assertThat(cell.result(new RecordChange.RedeemPermit(id, vm, B, incarnation(2, 1))))
                .isEqualTo("permit-other-host");
        assertThat(cell.result(new RecordChange.RedeemPermit(id + 1, vm, B, incarnation(1, 1))))
                .isEqualTo("permit-ended");
    }

    @Test
    void isNotRedeemedBehindTheBootBarrier() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.claim(C, B));

        assertThat(cell.result(cell.redeem())).isEqualTo("boot-barrier");
    }

    @Test
    void isNotRedeemedByAnIncarnationThatWasFollowed() {
        cell.then(cell.grantBySaying("r1", A, B));
        RecordChange late = cell.redeem();

        cell.then(new RecordChange.Join(B, incarnation(2, 1)));

        assertThat(cell.result(late)).isEqualTo("permit-ended");
    }

    @Test
    void grantedOrEndedExactlyOneWins() {
        cell.then(cell.grantBySaying("r1", A, B));
        Story other = Story.ofJoined(3);
        other.then(other.grantBySaying("r1", A, B));

        cell.then(cell.redeem());
        other.then(other.end(false));

        assertThat(cell.result(cell.end(false))).isEqualTo("permit-redeemed");
        assertThat(other.result(other.redeem())).isEqualTo("permit-ended");
    }

    @Test
    void aRedeemedPermitEndsOnlyWithItsVmVerifiedAbsent() {
        cell.then(cell.grantBySaying("r1", A, B)).then(cell.redeem());

        assertThat(cell.result(cell.end(false))).isEqualTo("permit-redeemed");
        cell.then(cell.end(true));
        assertThat(cell.record().openPermits(VM)).isEmpty();
    }

    @Test
    void anUnknownPermitHasEnded() {
        assertThat(cell.result(new RecordChange.EndPermit(99, false))).isEqualTo("already");
        assertThat(cell.record().permit(99)).isEqualTo(Optional.empty());
    }
}
