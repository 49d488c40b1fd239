package io.quorumfence.record;

import static io.quorumfence.record.Story.A;
import static io.quorumfence.record.Story.B;
import static io.quorumfence.record.Story.C;
import static io.quorumfence.record.Story.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ProofLevel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hosts come to a running cell and leave it, and no count changes behind anybody's back (decision 0120). */
class MemberRulesTest {
    private static final HostId D = new HostId("h4");
    private static final RecordChange ADD = new RecordChange.AddHost(D, 3);

    private final Story cell = Story.ofJoined(3);

    private static RecordChange remove(HostId host) {
        return new RecordChange.RemoveHost(host, false);
    }

    private static RecordChange leave(HostId host, long counter, long boot) {
        return new RecordChange.TakeLeave(host, incarnation(counter, boot));
    }

    @Test
    void aNewHostIsInNoCountOfAnyEpochUntilItJoins() {
        cell.fence(A, C, FencingMethod.TIME, ProofLevel.HOST_GONE).then(new RecordChange.Join(C, incarnation(2, 2)));
        CellRecord before = cell.record();

        cell.then(ADD);

        assertThat(cell.record().members()).containsExactly(A, B, C, D);
        assertThat(cell.record().epoch()).isEqualTo(before.epoch());
        assertThat(cell.record().goneHistory().stream().map(set -> cell.record().countedWithout(set.gone())))
                .containsExactlyElementsOf(before.goneHistory().stream()
                        .map(set -> before.countedWithout(set.gone()))
                        .toList());
        assertThat(cell.record().isNewcomer(D)).isTrue();
        assertThat(cell.record().size()).isEqualTo(3);
        assertThat(cell.result(ADD)).isEqualTo("already");
        assertThat(cell.result(new RecordChange.AddHost(new HostId("h6"), 5))).isEqualTo("not-configured");

        cell.then(new RecordChange.Join(D, incarnation(1, 4)));

        assertThat(cell.record().counted()).containsExactly(A, B, C, D);
        assertThat(cell.record().epoch()).isEqualTo(before.epoch() + 1);
    }

    @Test
    void aHostThatIsTakenOutCountsUntilItSaysThatItIsOut() {
        cell.then(remove(C));

        assertThat(cell.record().counted()).containsExactly(A, B, C);
        assertThat(cell.record().size()).isEqualTo(2);
        assertThat(cell.result(remove(C))).isEqualTo("already");
        assertThat(cell.result(cell.grantBySaying("r1", A, C))).isEqualTo("destination-unfit");
        assertThat(cell.result(new RecordChange.Join(C, incarnation(2, 2)))).isEqualTo("host-removed");

        cell.then(leave(C, 1, 1));

        assertThat(cell.record().counted()).containsExactly(A, B);
        assertThat(cell.result(leave(C, 1, 1))).isEqualTo("already");
        assertThat(cell.result(cell.grantByClaim("r1", C, A)))
                .as("its VMs may start")
                .isEqualTo("applied");
        assertThat(cell.result(new RecordChange.Join(C, incarnation(2, 2)))).isEqualTo("host-removed");

        cell.then(new RecordChange.AddHost(C, 2));
        assertThat(cell.record().counted()).containsExactly(A, B);
        cell.then(new RecordChange.Join(C, incarnation(2, 1)));
        assertThat(cell.record().counted()).containsExactly(A, B, C);
    }

    @Test
    void nobodyLeavesUnderAClaimOrWithAVm() {
        assertThat(cell.result(leave(C, 1, 1))).isEqualTo("still-member");
        cell.then(cell.claim(C, B));
        assertThat(cell.result(remove(B))).isEqualTo("fence-under-way");
        assertThat(cell.result(remove(C))).isEqualTo("fence-under-way");
        cell.then(cell.withdraw(C)).then(remove(C));
        assertThat(cell.result(leave(C, 2, 1))).isEqualTo("stale-incarnation");

        Story holding = Story.ofJoined(3);
        holding.then(holding.grantBySaying("r1", A, C)).then(holding.redeem());
        holding.then(remove(C));
        assertThat(holding.result(leave(C, 1, 1))).isEqualTo("vms-present");
        holding.then(holding.end(true)).then(leave(C, 1, 1));

        Story claimed = Story.ofJoined(3);
        claimed.then(remove(C)).then(claimed.claim(C, B));
        assertThat(claimed.result(leave(C, 1, 1))).isEqualTo("fence-under-way");

        Story suspected = Story.ofJoined(3);
        suspected.then(remove(C)).then(suspected.claim(A, C)).then(leave(C, 1, 1));
        assertThat(suspected.lastClaim().proof().orElseThrow().rung()).isEqualTo(FencingMethod.HOST_SAYS);
    }

    @Test
    void aNewKernelsWordEndsWhatTheOldOneHad() {
        cell.then(cell.grantBySaying("r1", A, C)).then(cell.redeem());
        cell.then(remove(C)).then(cell.claim(A, C)).then(leave(C, 2, 2));

        assertThat(cell.lastClaim().proof().orElseThrow().rung()).isEqualTo(FencingMethod.REBORN);
        assertThat(cell.lastPermit().isOpen()).isFalse();
        assertThat(cell.record().gone()).containsExactly(C);
    }

    @Test
    void aRebootedHostThatLeavesUnderAPowerIntentIsProvenHoweverTheIntentEnds() {
        cell.then(remove(C)).then(cell.claim(A, C)).then(cell.intend());
        List<RecordChange> ends = List.of(
                cell.abandon(A),
                cell.prove(FencingMethod.POWER, ProofLevel.HOST_GONE),
                new RecordChange.Join(A, incarnation(2, 2)));
        assertThat(cell.result(leave(C, 1, 1))).isEqualTo("fence-under-way");

        cell.then(leave(C, 2, 2));

        assertThat(cell.record().gone()).containsExactly(C);
        assertThat(cell.result(cell.grantByClaim("r1", C, B))).isEqualTo("applied");
        cell.then(cell.grantByClaim("r1", C, B));
        for (RecordChange end : ends) {
            Story after = Story.from(cell.record()).then(end);
            assertThat(after.result(after.redeem())).as("after " + end).isEqualTo("applied");
        }
    }

    @Test
    void aPowerIntentStillBarsAHostThatLeftAndIsAddedAgain() {
        cell.then(remove(C)).then(cell.claim(A, C)).then(cell.intend());
        RecordChange abandon = cell.abandon(A);

        cell.then(leave(C, 2, 2))
                .then(new RecordChange.AddHost(C, 2))
                .then(new RecordChange.Join(C, incarnation(3, 2)));

        assertThat(cell.result(cell.grantBySaying("r1", B, C))).isEqualTo("destination-unfit");
        assertThat(cell.then(abandon).result(cell.grantBySaying("r1", B, C))).isEqualTo("applied");
    }

    @Test
    void aHostWhoseOlderAgentLeftUnderAPowerIntentIsProvenWhenTheIntentEnds() {
        cell.then(remove(C)).then(cell.claim(A, C)).then(cell.intend());
        Story old = Story.from(leftByOlderAgents(cell.record(), ClaimStage.POWER_INTENT));
        RecordChange abandon = old.abandon(A);

        old.then(ADD);
        assertThat(old.record().claims()).as("one claim per incarnation").hasSize(1);

        old.then(abandon);
        assertThat(old.result(old.grantByClaim("r1", C, B))).isEqualTo("applied");
    }

    @Test
    void theNextChangeProvesEveryHostThatOlderAgentsLeftWithoutAProof() {
        cell.then(remove(B)).then(remove(C)).then(cell.claim(A, B)).then(cell.claim(A, C));
        CellRecord stuck = leftByOlderAgents(cell.record(), ClaimStage.ABANDONED);

        CellRecord next = Story.from(stuck).then(ADD).record();

        assertThat(next.version()).isEqualTo(stuck.version() + 1);
        assertThat(next.hosts().values().stream().filter(next::isOver).map(HostEntry::host))
                .containsExactly(B, C);
    }

    /** Every suspect is gone as its claimed incarnation, and no claim has a proof. */
    private static CellRecord leftByOlderAgents(CellRecord record, ClaimStage stage) {
        CellRecord.Draft draft = record.draft();
        record.claims().forEach(claim -> draft.put(new HostEntry(claim.suspect(), claim.incarnation(), true)));
        CellRecord gone = draft.next();
        List<Claim> claims =
                gone.claims().stream().map(claim -> claim.at(stage)).toList();
        return new CellRecord(
                gone.cell(),
                gone.version(),
                gone.membership(),
                gone.members(),
                gone.storages(),
                gone.goneHistory(),
                gone.hosts(),
                claims,
                gone.permits(),
                gone.nextNumber(),
                gone.exemptions(),
                gone.retired());
    }

    @Test
    void ofAHostWhosePowerNobodyHasProvenOffAPersonMustSayThatItIs() {
        cell.fence(A, C, FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE);
        assertThat(cell.result(remove(C))).isEqualTo("not-proven-off");

        cell.then(new RecordChange.RemoveHost(C, true));

        assertThat(cell.record().counted()).containsExactly(A, B);
        Story gone = Story.ofJoined(3).fence(A, C, FencingMethod.TIME, ProofLevel.HOST_GONE);
        assertThat(gone.then(remove(C)).record().retired()).containsExactly(C);

        Story alive = Story.ofJoined(3).then(new RecordChange.RemoveHost(C, true));
        assertThat(alive.record().counted()).as("nobody has fenced it").contains(C);
    }

    @Test
    void thePowerIntentOfAHostThatIsOffForGoodKeepsNobody() {
        cell.then(cell.claim(C, B));
        cell.then(cell.intend());
        cell.fence(A, C, FencingMethod.TIME, ProofLevel.VMS_GONE);
        assertThat(cell.result(remove(C))).isEqualTo("fence-under-way");

        cell.then(new RecordChange.RemoveHost(C, true));

        assertThat(cell.record().gone()).containsExactly(C);
    }

    @Test
    void whoNeverCameLeavesAtOnceAndTheLastOneStays() {
        Story empty = Story.ofNobody(3).then(new RecordChange.Join(A, incarnation(1, 1)));
        assertThat(empty.result(remove(A))).isEqualTo("last-host");
        assertThat(empty.result(remove(D))).isEqualTo("unknown-host");

        empty.then(remove(C)).then(ADD).then(remove(D));

        assertThat(empty.record().counted()).containsExactly(A, B);
        assertThat(empty.record().retired()).isEqualTo(Set.of(C, D));
        assertThat(empty.record().members()).isEqualTo(List.of(A, B, C, D));
    }
}
