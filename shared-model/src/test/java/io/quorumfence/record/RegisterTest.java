package io.quorumfence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Single steps of the register that a schedule reaches only now and then. */
class RegisterTest extends RegisterFixture {
    @Test
    void aReadGoesOnUntilItShowsWhatWasHeardOf() {
        register.heardOf(2);
        register.read(1, 0);
        answerBoth(0);
        assertThat(register.takeOutcomes()).as("two storages came back old").isEmpty();
        CellRecord second = next(FIRST, JOIN_OF_B);
        blocks.put(B, Slot.of(BallotBlock.of(second)));
        answer(S3, want(S3), 0);
        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.ReadDone(1, second));
    }

    @Test
    void nothingIsDecidedWhereWhatWasHeardOfIsLost() {
        register.heardOf(3);
        register.submit(1, JOIN, 0);
        for (int i = 1; i <= 20; i++) {
            for (StorageId storage : List.of(S1, S2, S3)) {
                RegisterWant want = want(storage);
                assertThat(want).isInstanceOf(RegisterWant.Read.class);
                answer(storage, want, 0);
            }
            register.tick(1_000_000_000L * i);
        }
        assertThat(register.takeOutcomes()).isEmpty();
        assertThat(register.knownVersion()).isEqualTo(1);
    }

    @Test
    void decidesAloneInOneReadAndTwoRounds() {
        register.submit(7, JOIN, 0);

        answerBoth(1);
        answerBoth(2);
        answerBoth(3);

        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.Decided(7, next(FIRST, JOIN)));
        assertThat(register.proposer.requests.isEmpty()).isTrue();
    }

    /** The count is the same in every cell, however many blocks are read. */
    @Test
    void asksEachStorageForOneReadAndThreeRoundsInTheLargestCell() {
        List<HostId> hosts =
                IntStream.range(0, 256).mapToObj(i -> new HostId("h" + i)).toList();
        List<StorageId> storages = List.of(S1, S2, S3);
        CellRecord first = CellRecord.first(new CellId("cell"), hosts, storages);
        Register one = new Register(hosts.get(7), hosts, storages, BlockRoom.unknown(block -> 0));
        Map<HostId, Slot<BallotBlock>> all = new HashMap<>();
        hosts.forEach(host -> all.put(host, Slot.of(BallotBlock.of(first))));
        RecordChange join = new RecordChange.Join(hosts.get(7), new Incarnation(1, new UUID(0, 1)));
        one.submit(7, join, 0);

        List<String> asked = new ArrayList<>();
        for (int step = 0; step < 4; step++) {
            Map<StorageId, RegisterWant> wants = new LinkedHashMap<>();
            storages.forEach(storage -> wants.put(storage, one.want(storage).orElseThrow()));
            wants.forEach((storage, want) -> {
                asked.add(storage + " " + want.getClass().getSimpleName());
                if (want instanceof RegisterWant.Round round) {
                    all.put(hosts.get(7), Slot.of(round.block()));
                }
                one.workerRead(storage, want.generation(), Map.copyOf(all), 0);
            });
        }

        assertThat(one.takeOutcomes()).containsExactly(new RegisterOutcome.Decided(7, next(first, join)));
        assertThat(storages).allSatisfy(storage -> {
            assertThat(one.want(storage)).isEmpty();
            assertThat(asked.stream().filter(line -> line.startsWith(storage + " ")))
                    .containsExactly(storage + " Read", storage + " Round", storage + " Round", storage + " Round");
        });
    }

    @Test
    void tellsEveryStorageWhatItDecided() {
        register.submit(7, JOIN, 0);
        answerBoth(1);
        answerBoth(2);
        answerBoth(3);

        for (StorageId storage : List.of(S1, S2, S3)) {
            assertThat(((RegisterWant.Round) want(storage)).block()).isEqualTo(BallotBlock.of(next(FIRST, JOIN)));
            assertThat(register.want(storage)).isEmpty();
        }
    }

    @Test
    void abandonsItsVoteWhenALateAnswerToAnOlderQuestionShowsTheVersionDecided() {
        register.submit(7, JOIN, 0);
        RegisterWant late = want(S3);
        answerBoth(1);
        RegisterWant vote = want(S1);
        CellRecord second = next(FIRST, JOIN_OF_B);
        blocks.put(B, Slot.of(BallotBlock.of(second)));

        answer(S3, late, 2);
        answer(S1, vote, 3);
        answerBoth(4);
        answerBoth(5);
        answerBoth(6);

        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.Decided(7, next(second, JOIN)));
    }

    @Test
    void learnsWhatOthersDecidedWhileItCannotWriteItsVote() {
        register.submit(7, JOIN_OF_B, 0);
        answerBoth(1);
        register.workerFailed(S1, want(S1).generation());
        register.workerFailed(S2, want(S2).generation());
        blocks.put(B, Slot.of(BallotBlock.of(next(FIRST, JOIN_OF_B))));

        register.tick(2);
        answerBoth(3);

        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.Decided(7, next(FIRST, JOIN_OF_B)));
    }

    @Test
    void votesOnWhileAMajorityOfItsStoragesAnswers() {
        register.submit(7, JOIN, 0);
        answerBoth(1);
        register.workerFailed(S1, want(S1).generation());

        register.tick(2);

        assertThat(want(S2)).isInstanceOf(RegisterWant.Round.class);
        assertThat(want(S1)).isInstanceOf(RegisterWant.Round.class);
    }

    @Test
    void countsNoStorageOnWhichAMemberIsMissing() {
        register.read(7, 0);
        blocks.remove(B);

        answerBoth(1);

        assertThat(register.takeOutcomes()).isEmpty();
        assertThat(register.known()).isEmpty();
    }

    @Test
    void countsNoStorageThatShowsNothing() {
        register.read(7, 0);
        blocks.clear();

        answerBoth(1);

        assertThat(register.takeOutcomes()).isEmpty();
    }

    @Test
    void countsNeitherAnUnreadableBlockNorAnEmptyOne() {
        register.read(7, 0);
        blocks.put(B, Slot.unreadable());
        answer(S1, want(S1), 1);
        blocks.put(B, Slot.empty());
        answer(S2, want(S2), 1);
        blocks.put(B, Slot.of(BallotBlock.of(FIRST)));
        answer(S3, want(S3), 1);

        assertThat(register.takeOutcomes()).isEmpty();
    }

    @Test
    void asksAFailedStorageAgainOnTheNextTick() {
        register.read(7, 0);
        RegisterWant read = want(S1);
        register.workerFailed(S1, read.generation());
        assertThat(register.want(S1)).isEmpty();

        register.tick(1);

        assertThat(register.want(S1)).contains(read);
    }

    @Test
    void neverTrustsAStorageAgainThatShowsLessThanWasWrittenToIt() {
        register.submit(7, JOIN, 0);
        answerBoth(1);
        RegisterWant one = want(S1);
        RegisterWant two = want(S2);
        answer(S2, two, 2);
        blocks.put(A, Slot.of(BallotBlock.of(FIRST)));

        register.workerRead(S1, one.generation(), Map.copyOf(blocks), 2);
        register.tick(3);

        assertThat(register.dropped()).containsExactly(S1);
        assertThat(register.want(S1)).isEmpty();
        assertThat(register.want(S3)).isPresent();
    }

    @Test
    void keepsAStorageAfterAFailedWriteWhetherItLandedOrNot() {
        register.submit(7, JOIN, 0);
        answerBoth(1);
        RegisterWant one = want(S1);
        register.workerFailed(S1, one.generation());
        register.tick(2);

        RegisterWant again = want(S1);
        register.workerFailed(S1, again.generation());
        register.tick(3);
        answer(S1, want(S1), 4);

        assertThat(register.dropped()).isEmpty();
    }

    @Test
    void refusesToActOnARecordOfOtherStorages() {
        Register stranger = register(0, List.of(S1));
        stranger.read(7, 0);

        stranger.workerRead(S1, stranger.want(S1).orElseThrow().generation(), blocks, 1);

        assertThat(stranger.knownVersion()).as("the cell may have grown").isEqualTo(1);
        assertThat(stranger.takeOutcomes()).isEmpty();
        assertThat(stranger.obstacle())
                .contains("The cell record (version 1) has storages [s1, s2, s3] and members [a, b], but a is"
                        + " configured with storages [s1] and members [a, b]");
    }

    @Test
    void refusesToActAtAnotherPlaceThanTheRecordGivesIt() {
        Register stranger = register(1, List.of(S1, S2, S3));
        stranger.read(7, 0);

        stranger.workerRead(S1, stranger.want(S1).orElseThrow().generation(), blocks, 1);
        stranger.workerRead(S2, stranger.want(S2).orElseThrow().generation(), blocks, 1);

        assertThat(stranger.takeOutcomes()).isEmpty();
        assertThat(stranger.obstacle()).isPresent();
    }

    @Test
    void wantsNothingFromAStorageItWasNotGiven() {
        register.read(7, 0);

        assertThat(register.want(new StorageId("s9"))).isEmpty();
    }

    @Test
    void waitsOnceForTheOwnerOfAnAcceptedBallotAndThenFinishesIt() {
        CellRecord second = next(FIRST, JOIN_OF_B);
        Ballot theirs = new Ballot(3, 1);
        blocks.put(B, Slot.of(new BallotBlock(FIRST, theirs, theirs, Optional.of(second))));
        register.read(7, 0);
        answerBoth(1);
        assertThat(register.want(S1)).isEmpty();

        register.tick(1 + Pace.GRACE_NS);
        answerBoth(2 + Pace.GRACE_NS);
        answerBoth(3 + Pace.GRACE_NS);
        answerBoth(4 + Pace.GRACE_NS);

        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.ReadDone(7, second));
    }

    @Test
    void answersAReadFromTheBallotsVersionOnceThatIsDecidedThoughANewBallotIsOpen() {
        CellRecord second = next(FIRST, JOIN_OF_B);
        CellRecord third = next(second, JOIN);
        Ballot theirs = new Ballot(3, 1);
        blocks.put(B, Slot.of(new BallotBlock(FIRST, theirs, theirs, Optional.of(second))));
        register.read(7, 0);
        answerBoth(1);
        blocks.put(B, Slot.of(new BallotBlock(second, theirs, theirs, Optional.of(third))));

        register.tick(1 + Pace.GRACE_NS);
        answerBoth(2 + Pace.GRACE_NS);

        assertThat(register.takeOutcomes()).containsExactly(new RegisterOutcome.ReadDone(7, second));
    }
}
