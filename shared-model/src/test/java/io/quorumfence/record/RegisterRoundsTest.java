package io.quorumfence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Slot;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How many rounds a change takes, and when a proposer may leave out the first read. */
class RegisterRoundsTest extends RegisterFixture {
    @Test
    void theHostThatDecidedLastNeedsOneRoundForItsNextChange() {
        decideAndPublishTheJoin();
        register.submit(8, JOIN_OF_B, 5);
        answerBoth(5);

        assertThat(register.takeOutcomes())
                .containsExactly(new RegisterOutcome.Decided(8, next(next(FIRST, JOIN), JOIN_OF_B)));
    }

    @Test
    void aPreparedBallotThatWasOvertakenDecidesNothing() {
        decideAndPublishTheJoin();
        blocks.put(B, Slot.of(new BallotBlock(next(FIRST, JOIN), new Ballot(2, 1), Ballot.ZERO, Optional.empty())));
        register.submit(8, JOIN_OF_B, 5);
        answerBoth(5);

        assertThat(register.takeOutcomes()).isEmpty();
        assertThat(register.knownVersion()).isEqualTo(2);
    }

    @Test
    void aHostThatKnowsTheRecordNeedsTwoRoundsAlsoBesideAPreparedBallot() {
        blocks.put(B, Slot.of(new BallotBlock(FIRST, new Ballot(1, 1), Ballot.ZERO, Optional.empty())));
        register.read(1, 0);
        answerBoth(0);
        CellRecord second = next(FIRST, JOIN_OF_B);
        blocks.put(B, Slot.of(new BallotBlock(second, new Ballot(1, 1), Ballot.ZERO, Optional.empty())));
        register.shown(second, 1);
        register.mayWriteFirst(true);
        register.submit(7, JOIN, 1);
        answerBoth(2);
        answerBoth(3);

        assertThat(register.takeOutcomes()).endsWith(new RegisterOutcome.Decided(7, next(second, JOIN)));
    }

    @Test
    void aPreparedHostReadsFirstWhenItHasHeardOfANewerVersion() {
        decideAndPublishTheJoin();
        register.heardOf(3);
        register.submit(8, JOIN_OF_B, 5);

        assertThat(want(S1)).isInstanceOf(RegisterWant.Read.class);
    }

    @Test
    void aHostWithoutHeartbeatsReadsFirst() {
        decideAndPublishTheJoin();
        register.mayWriteFirst(false);
        register.submit(8, JOIN_OF_B, 5);

        assertThat(want(S1)).isInstanceOf(RegisterWant.Read.class);
    }

    @Test
    void aChangeThatComesDuringTheReadIsInTheSameVersion() {
        register.submit(7, JOIN, 0);
        register.submit(8, JOIN_OF_B, 0);
        for (int round = 1; round <= 3; round++) {
            answerBoth(round);
        }

        CellRecord both = next(next(FIRST, JOIN), JOIN_OF_B).withVersion(2);
        assertThat(register.takeOutcomes()).contains(new RegisterOutcome.Decided(7, both));
    }

    private void decideAndPublishTheJoin() {
        register.mayWriteFirst(true);
        register.submit(7, JOIN, 0);
        for (int round = 1; round <= 4; round++) {
            answerBoth(round);
        }
        assertThat(register.takeOutcomes()).hasSize(1);
    }
}
