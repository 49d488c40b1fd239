package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Stage;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IntentBookTest {
    private static final VmId VM = new VmId(new UUID(0, 0));
    private static final long RUN = 7;

    private final IntentBook book = new IntentBook();
    private long sequence;

    private static VmIntent intent(VmId vm, long revision, Goal goal, Stage stage) {
        return new VmIntent(
                "i-" + revision,
                vm,
                revision,
                new VmIntent.Wish(goal, null, null, false),
                new VmIntent.Author("root", "", 0),
                new VmIntent.Target(RUN, false, List.of()),
                new VmIntent.Result(stage, null, "", ""));
    }

    private void merge(VmIntent intent, long ageMs) {
        book.merge(new IntentBook.Aged(intent, ageMs), () -> ++sequence, 0);
    }

    private boolean startsFor(String inquiry, long nowNs) {
        var source = new InventoryCalls.Source(inquiry, new HostId("h1"), 1, 1, false);
        return book.objection(new RecoveryCalls.Start(VM, RUN, 1, 0, source), nowNs)
                .isEmpty();
    }

    @Test
    void lateNewsReopensNothing() {
        merge(intent(VM, 2, Goal.STOP, Stage.DONE), 0);
        merge(intent(VM, 2, Goal.STOP, Stage.OPEN), 0);
        merge(intent(VM, 1, Goal.START, Stage.OPEN), 0);
        assertThat(book.latest(VM)).contains(intent(VM, 2, Goal.STOP, Stage.DONE));
        assertThat(startsFor("i-1", 0)).isFalse();
    }

    @Test
    void theDeadlineCountsTheAgeAtArrival() {
        merge(intent(VM, 1, Goal.START, Stage.OPEN), 170_000);
        assertThat(startsFor("i-1", TimeUnit.SECONDS.toNanos(9))).isTrue();
        assertThat(startsFor("i-1", TimeUnit.SECONDS.toNanos(11))).isFalse();
    }

    @Test
    void aStartNeedsItsOwnIntentInForce() {
        merge(intent(VM, 1, Goal.STOP, Stage.DONE), 0);
        assertThat(startsFor("ab12:1", 0)).isFalse();
    }

    @Test
    void aStopBarsOnlyTheFailoverOfItsOwnRun() {
        merge(intent(VM, 1, Goal.STOP, Stage.DONE), 0);
        assertThat(book.objection(new RecoveryCalls.Start(VM, RUN, 1, 0, null), 0))
                .isPresent();
        assertThat(book.objection(new RecoveryCalls.Start(VM, RUN + 1, 1, 0, null), 0))
                .isEmpty();
    }

    @Test
    void aLaterStartLiftsAStopOnlyUntilItFails() {
        merge(intent(VM, 1, Goal.STOP, Stage.DONE), 0);
        merge(intent(VM, 2, Goal.START, Stage.OPEN), 0);
        assertThat(book.stops(VM, RUN, 0)).isFalse();

        merge(intent(VM, 2, Goal.START, Stage.FAILED), 0);
        assertThat(book.stops(VM, RUN, 0)).isTrue();
        assertThat(book.hasStopped(VM, RUN)).isTrue();
    }

    @Test
    void aFailedStopBarsNoFailover() {
        merge(intent(VM, 1, Goal.SHUT_DOWN, Stage.FAILED), 0);
        assertThat(book.objection(new RecoveryCalls.Start(VM, RUN, 1, 0, null), 0))
                .isEmpty();
    }

    @Test
    void keepsTheOpenOnesWithinItsBoundAndNoneForEver() {
        merge(intent(VM, 0, Goal.MIGRATE, Stage.OPEN), 1_000);
        for (int i = 1; i <= 3_000; i++) {
            merge(intent(new VmId(new UUID(0, i)), i, Goal.STOP, Stage.DONE), 0);
        }
        assertThat(book.since(0, 0)).hasSize(2_000);
        assertThat(book.latest(new VmId(new UUID(0, 1)))).isEmpty();
        assertThat(book.inForce(VM, 0)).isPresent();
        book.expire(TimeUnit.HOURS.toNanos(26));
        assertThat(book.since(0, 0)).isEmpty();
        assertThat(book.latest(VM)).isEmpty();
    }

    @Test
    void aMoveOfTheDefinitionLiftsNoStop() {
        merge(intent(VM, 1, Goal.STOP, Stage.DONE), 0);
        merge(intent(VM, 2, Goal.MOVE, Stage.OPEN), 0);
        assertThat(book.stops(VM, RUN, 0)).isTrue();
        merge(intent(VM, 2, Goal.MOVE, Stage.DONE), 0);
        assertThat(book.stops(VM, RUN, 0)).isTrue();
    }
}
